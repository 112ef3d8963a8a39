-- The queue of expiring leases compares wall-clock times, so a step back delays every expiry.
-- https://github.com/etcd-io/etcd/issues/12291
scenario "the leader's wall clock steps back" {
  seeds = 10,
  cluster = { members = 1 },
  run = function(c)
    local client = c:client()
    expect(client:put("k", "v", { lease = client:grant(2*s) }))
    c[1]:clock { jump = -10*min }
    sleep(3*s)
  end,
}
