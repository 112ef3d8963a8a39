-- The driver of server.c. A get sends its key as the list of steps.
return {
  name = "exits", programs = { "./server" }, guarantees = {}, ready = 7000, poll = 1*s,
  exits = { disk_error = "giving up", bad_data = "bad record *", lost_data = { "wal", "peer is behind" } },
  start = function() return { "server" } end,
  get = function(m, key) tcp(m, 7000):send(key, "\n"):read_line() end,
  put = function(m, key) return tcp(m, 7000):send(key, "\n"):read_line() == "OK" end,
}
