-- A stalled leader finds a lease expired, while its successor renews it. The revocation waits in the leadership
-- check until the member has caught up. If it leads again by then, the check passes, also without the shortcut of
-- #18428. See reports/revocation-after-reelection.md.
scenario "a stalled leader is elected again and revokes a renewed lease" {
  seeds = 10,
  run = function(c)
    c:await_healthy()
    local old = c:leader()
    local client = c:client { endpoints = c:followers() }
    for _, ttl in ipairs { 4, 6 } do -- Two batches: the check for the first one fails with "leader changed".
      local lease = assert(client:grant(ttl))
      expect(client:put("k" .. ttl, "v", { lease = lease }))
      lease:auto(true)
    end
    sleep(200*ms)
    old:disk { stall = 8*s }
    c:client { endpoints = old }:async("put", "other", "v")
    sleep(7.9*s)
    at("before:func etcdserver.(*EtcdServer).applyAll", { member = old, nth = 1, hold = 400*ms }, function() end)
    sleep(200*ms)
    if param("transfer", true) then c:move_leader(old) end
    sleep(1*s)
  end,
}
