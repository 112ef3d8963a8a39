-- A Faultline driver. It runs the example server beside it: replace that with yours.
--   faultline server FILE           tests the driver
--   faultline fuzz --server FILE    tests the server
-- scenarios/manual/reference/driver-strings.md describes the notation.
return {
  -- A replicated server also needs its peers: "./server --id {id} --peers <others,{name}:7001>"
  start = "./example-server.py 8080 /data",
  -- For a line protocol: ":7000 PUT {key} {value}"
  put = "PUT :8080/{key} {value}",
  get = "GET :8080/{key}",
  -- Without this line, three members run.
  cluster = { members = 1 },
}
