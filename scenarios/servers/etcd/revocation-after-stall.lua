-- The fix for #15247 trusts a leader whose Raft loop has ticked recently. After a stall the loop can tick
-- before it learns of the new leader, and an expiry scan that the same stall has blocked runs just then.
-- See reports/leadership-shortcut.md.
scenario "the old leader's disk stalls during a revocation" {
  seeds = 10,
  run = function(c)
    c:await_healthy()
    local old = c:leader()
    local client = c:client { endpoints = c:followers()[1], timeout = 1*s }
    local lease, other = client:grant(3*s), client:grant(60*s)
    expect(client:put("k", "v", { lease = lease }))
    client:watch("k")
    sleep(300*ms)
    at("before:syscall fdatasync /snap/db", { member = old, nth = 1 }, function() old:disk { stall = 4*s } end)
    other:revoke() -- Holds the lock of the leases until the store has synced.
    sleep(20*ms)
    client:put("other", "v") -- Blocks the Raft loop in its next sync.
    sleep(1.5*s)
    lease:auto(true)
    sleep(3*s)
  end,
}
