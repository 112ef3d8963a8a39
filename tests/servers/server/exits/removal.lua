-- Exits of real etcd that look like removals.

-- The endpoint is a closed port, since a gateway on m1 would connect to itself without end.
local function occupy_port(c, m)
  spawn(function()
    local _ = c:exec({ "etcd", "gateway", "start", "--listen-addr=0.0.0.0:2379", "--endpoints=m1:1" },
      { on = m, within = 5*s })
  end)
end

scenario "a fatal error beside an application" {
  seeds = 1, tolerance = "exceeded",
  run = function(c)
    c:await_healthy()
    expect(c:client():put("k", "v"))
    local m = c:followers()[1]
    m:crash()
    occupy_port(c, m)
    c:app { "etcdctl", "watch", "k", may_exit = true }
    sleep(1*s)
    m:restart()
    sleep(6*s)
  end,
}

scenario "a fatal error after a refused removal" {
  seeds = 1, tolerance = param("exceeded", false) and "exceeded" or nil,
  run = function(c)
    c:await_healthy()
    sleep(6*s)
    local m, other = table.unpack(c:followers())
    other:crash()
    sleep(1*s)
    expect(not c:remove_member(m), "etcd keeps its quorum")
    other:restart()
    m:crash()
    occupy_port(c, m)
    sleep(1*s)
    m:restart()
    sleep(6*s)
  end,
}

scenario "a tool removes a member" {
  seeds = 1, tolerance = "exceeded",
  run = function(c)
    c:await_healthy()
    sleep(6*s)
    local m = c:followers()[1]
    c:exec { "etcdctl", "member", "remove", m.member_id }
    eventually(function() return m.exit == "removed" end)
    sleep(1*s)
  end,
}

-- etcd#20893, fixed in 3.5.25.
scenario "a learner survives a forced new cluster" {
  seeds = 1, cluster = { snapshot_entries = 2 }, tolerance = "lossy",
  run = function(c)
    c:await_healthy()
    sleep(6*s)
    expect(c:add_member { learner = true })
    local client = c:client { endpoints = { 1, 2, 3 } }
    for i = 1, 5 do expect(client:put("k", i)) end
    for _, m in ipairs(c:members { removed = true }) do
      m:stop()
      eventually(function() return not m.alive end)
    end
    expect(c:force_new_cluster(c[1]))
    record("listed", #c:client { endpoints = c[1] }:members())
  end,
}
