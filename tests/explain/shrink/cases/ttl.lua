-- The flaw is lease_checkpoint = false. With true, the scenario holds.
scenario "a failover does not restart a long lease" {
  cluster = { lease_checkpoint = false }, run = function(c)
  c:await_healthy()
  local old = c:leader()
  local lease = c:client { endpoints = c:followers() }:grant(600*s)
  sleep(310*s)
  local before = lease:ttl()
  old:crash()
  c:await_leader { other_than = old }
  expect(lease:ttl() <= before + 20*s)
end }
