-- A member serves requests for a moment after it has applied its own removal. A status request then
-- looks the member up in the member list, and panics. https://github.com/etcd-io/etcd/issues/21966
scenario "a removed member is asked for its status" {
  seeds = 10,
  run = function(c)
    c:await_healthy()
    local leader = c:leader()
    local client = c:client { endpoints = leader, timeout = 1*s }
    sleep(5.2*s) -- etcd refuses a removal until its peers have been connected for 5 s.
    spawn(function() c:remove_member(leader) end)
    eventually(function() return not client:status(leader) end, { every = 1*ms })
  end,
}
