-- A requested progress notification overtakes the events that a watch still has to catch up on.
-- https://github.com/etcd-io/etcd/issues/15220
scenario "a watch asks for progress while it catches up" {
  seeds = 10,
  cluster = { members = 1 },
  run = function(c)
    local client = c:client()
    for i = 1, 3 do expect(client:put("k", i)) end
    client:watch("k", { rev = 2 }):progress()
    sleep(500*ms)
  end,
}
