-- queued-progress, with the stream's sender held in a function that it calls.
scenario "a notification is queued while the sender reads previous values" {
  seeds = 4, cluster = { members = 1 }, needs = { "processes" },
  run = function(c)
    c:await_healthy()
    local watcher, writer = c:client(), c:client()
    local first = writer:put("k", "1")
    local watch = watcher:watch("k", { prev_kv = true })

    local slow = at("before:func mvcc.(*storeTxnRead).rangeKeys", { hold = 200*ms }, function() end)
    for value = 2, 7 do expect(writer:put("k", tostring(value))) end
    watch:progress()
    watcher:watch("k", { rev = first }):progress()
    sleep(2*s)
    slow:cancel()
  end,
}
