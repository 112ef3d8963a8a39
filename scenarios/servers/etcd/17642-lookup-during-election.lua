-- A new leader starts the countdown of leases only when it has applied its first entry. Until then they have no
-- expiry, and a lookup reports Go's largest duration.
-- https://github.com/etcd-io/etcd/pull/17642
scenario "a lease lookup reaches a leader that has not applied its first entry" {
  seeds = 10,
  run = function(c)
    c:await_healthy()
    local old, others = c:leader(), c:followers()
    local lease = assert(c:client():grant(30*s))
    sleep(1*s)
    at("role:leader", { nth = 1 }, function(leader)
      others[leader == others[1] and 2 or 1]:disk { stall = 500*ms }
    end)
    old:crash()
    local leader = c:await_leader { other_than = old }
    c:client { endpoints = leader }:lease(lease.id):ttl()
  end,
}
