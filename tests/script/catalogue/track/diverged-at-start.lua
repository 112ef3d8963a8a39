-- etcd#18667 in the initial corruption check: the member that has refused the transaction restarts.
scenario "a member that has refused a transaction compares its hash" {
  cluster = { initial_corrupt_check = true, snapshot_entries = 5 },
  run = function(c)
    c:await_healthy()
    local m = c:followers()[1]
    local client = c:client { endpoints = m }
    client:txn { success = { { "range", "k", "l", { rev = 1000 } }, { "put", "k", "diverged" } } }
    for i = 1, 10 do client:put("other", i) end

    sleep(300*ms)
    m:crash()
    m:restart()
    sleep(5*s)
  end,
}
