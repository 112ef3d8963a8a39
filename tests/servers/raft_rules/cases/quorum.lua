-- The driver of quorum.py, which keeps its state in memory.
return {
  start = "./quorum.py m1 m2 m3",
  put = ":7000 PUT {key} {value}",
  get = ":7000 GET {key}",
  tolerates = { crash = false },
}
