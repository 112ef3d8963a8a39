-- A single member acknowledges a write before its WAL is synced.
-- https://github.com/etcd-io/etcd/issues/14370
scenario "a single member loses power after an acknowledgement" {
  seeds = 10,
  cluster = { members = 1 },
  disk = { sync = { 5*ms, 10*ms } },
  run = function(c)
    local client = c:client()
    for i = 1, 3 do expect(client:put("k", i)) end
    c[1]:power_off()
    c[1]:restart()
    c:client():get("k")
  end,
}
