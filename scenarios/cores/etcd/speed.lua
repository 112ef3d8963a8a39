-- Benchmark of the process protocol: `time faultline run speed.lua --jobs 1 --core 'exec:./etcd-raft'`.
scenario "100 requests a second" {
  seeds = 1, limit = 10*min,
  cluster = { members = 3 },
  run = function(c)
    c:await_leader()
    c:load { clients = 10, rate = 100, keys = 100 }
    sleep(2*min)
  end,
}
