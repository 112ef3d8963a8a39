-- A renewal has found its lease alive, and is delayed. The lease expires, and the renewal goes on before the revocation
-- is applied. reports/renewal-behind-checkpoint.md describes the same window.
scenario "a lease expires in the middle of its renewal" {
  seeds = 2, cluster = { members = 1 }, needs = { "processes" },
  run = function(c)
    local client, m = c:client(), c[1]
    local rehearsed = assert(client:grant(1*hour))
    m:lock_sites()
    expect(rehearsed:keepalive())

    for _, site in ipairs(m:lock_sites()) do -- The lines differ between versions.
      if site.name:find "^lease/" then
        local lease = assert(client:grant(10))
        sleep(9.7*s)
        local trigger = at("before:site " .. site.name, { nth = 1, hold = 1.2*s }, function() end)
        m:disk { stall = 2*s }
        lease:keepalive()
        trigger:cancel()
        sleep(2*s)
        lease:ttl()
      end
    end
  end,
}
