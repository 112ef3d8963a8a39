return {
  start = "./raft-server.py {name} <others {name}>",
  put = ":7000 PUT {key} {value}",
  get = ":7000 GET {key}",
  replies = { refused = "OVERWRITTEN" },
}
