-- Raft replaces a membership change with an empty entry while another one is pending. The leader takes every empty
-- entry for the start of its term, and restarts all leases. See reports/dropped-change.md.
scenario "two membership changes overlap while a lease runs" {
  seeds = 10,
  run = function(c)
    c:await_healthy()
    local lease = assert(c:client { endpoints = c:leader() }:grant(30*s))
    sleep(4*s)
    expect(lease:ttl())
    for _, m in ipairs(c:followers()) do m:disk { stall = 300*ms } end
    for _, m in ipairs(c:followers()) do spawn(function() c:update_member(m) end) end
    sleep(1*s)
    lease:ttl()
  end,
}
