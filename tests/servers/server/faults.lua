-- Random faults, for testing that a seed repeats exactly.
scenario "random faults" {
  cluster = { thread_delay = 2*ms, snapshot_entries = 20 },
  run = function(c)
    c:await_healthy()
    c:load { clients = 2, rate = 10, keys = 5, timeout = 2*s, mix = { put = 3, get = 2, txn = 1, delete = 1 } }
    c:nemesis { during = 3*s, every = uniform(0.1, 1), heal_after = uniform(0.1, 2) }
    sleep(4*s)
  end,
}
