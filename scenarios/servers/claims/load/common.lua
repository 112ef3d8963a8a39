-- Helpers for the failure families on any server. The scenarios inject faults under load and demand only what a
-- driver declares: the checkers of its guarantees decide the rest.
local common = {}

---@type integer
common.SEEDS = 3

---For a scenario whose only assertion is that of `expect_service`, which demands nothing without failover or a quorum.
---@type string[]
common.MAY_DEMAND_NOTHING = { "skipped_assertion" }

---Waits until every member serves, then starts a workload. Each member also gets a client that writes new keys, because
---an overwritten key no longer shows that an earlier write was lost.
---@param c faultline.cluster
---@return faultline.member leader
function common.begin(c)
  c:await_healthy()
  c:load { clients = 2, rate = 4, keys = 3, timeout = 2*s }
  for _, m in ipairs(c:members()) do
    spawn(function()
      local client = c:client { endpoints = m, timeout = 2*s, reconnect = 1*s }
      for i = 1, 12 do
        client:put(m.name .. "-" .. i, unique_value("v" .. i))
        sleep(random() * E)
      end
    end)
  end
  sleep((1 + random()) * E)
  return c:await_leader()
end

---@param members faultline.member[]
function common.kill(members)
  for _, m in ipairs(members) do
    if offers("power_loss") and random(2) == 1 then m:power_off() else m:crash() end
  end
end

---Demands a successful write if the driver guarantees failover and the members are a quorum.
---@param c faultline.cluster
---@param members faultline.member[]
function common.expect_service(c, members)
  if offers("failover") and c:is_quorum(members, c:members()) then
    local began, client = now(), c:client { endpoints = members, timeout = E, reconnect = 1*s }
    eventually(function() return client:put("probe", unique_value "x") end, { every = E / 5 })
    record("time_to_write", now() - began)
  end
  sleep(2*E)
end

return common
