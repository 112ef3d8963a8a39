-- The network partitions. See https://etcd.io/docs/v3.5/op-guide/failures/
local common, elections, guarantees = require "common", require "elections", require "faultline.guarantees"

---A member that redirects or forwards reads shows its log only when a write depends on it, and its store only when
---it leads.
---@param c faultline.cluster
---@param healed faultline.member
---@param has_served boolean whether the cluster worked without that member, and so can spare another
---@param value string of the key "k"
local function expect_in_quorum(c, healed, has_served, value)
  if common.is_etcd or not (has_served or offers("failover")) then return end
  local quorum, stale = elections.narrow_quorum(c, healed)
  local is_written = common.try_to_write(c, quorum)
  c:heal()
  expect(is_written, "a quorum that needs the healed member accepts writes")
  if not offers("failover") or #stale == 0 then return end
  elections.hold(c, quorum, stale)
  common.expect_value(common.client_of(c, healed), "k", value, "the healed member has applied what it missed")
end

scenario "the leader is on the majority side" {
  claims = { "partition.majority-side", "partition.heal" },
  measures = { ["partition.majority-side"] = { "median_latency" }, ["partition.heal"] = { "catch_up_time" } },
  needs = common.needs(),
  seeds = common.SEEDS,
  cluster = common.cluster(),
  run = function(c)
    local leader = common.settle(c)
    local term, isolated = leader.term, choose(c:followers())
    local client, writer = common.client_of(c, isolated, 3*s), common.client_of(c, leader)
    c:isolate(isolated)
    local load = c:load { rate = 10 / common.scaled(1*s), endpoints = { leader } }
    if common.is_etcd then
      expect(client:get("k") == false, "the minority serves no linearizable read")
    else
      sleep(3*E)
    end
    load:stop()
    local is_written = writer:put("k", "v")
    if not common.is_etcd then sleep(E) end -- A poll must report the commit index of that write.
    common.drain(load)
    if load.ok > 0 then record("median_latency", load:latency(0.5)) end
    claim("partition.majority-side", function()
      expect(is_written and load.ok == load.offered, "the majority keeps serving")
    end, common.FAULT_TOLERANT)
    common.expect_failover(c, isolated)
    local commit = offers("status") and leader.commit
    c:heal()
    claim("partition.heal", function()
      local healed = now()
      if not is_written then common.put(writer, "k", "v") end
      common.await("the member catches up", function()
        return client:get("k", { serializable = common.is_etcd }) == "v"
          and (common.is_etcd or isolated.leader and (not commit or isolated.commit == 0 or isolated.commit >= commit))
      end, { every = common.on_etcd(50*ms) })
      record("catch_up_time", now() - healed)
      expect_in_quorum(c, isolated, is_written, "v")
      if common.is_etcd and common.pre_vote then
        expect(guarantees.still_leads(c, leader, term), "with PreVote the returning member causes no election")
      end
    end)
  end,
}

-- TCP delivers an append after the partition, or reports a broken connection. A core runs without TCP here, so the
-- append is lost silently, and the leader must send it again although nothing is written later.
if common.is_etcd then
  scenario "a partition holds up the last append" {
    claims = { "partition.heal" },
    seeds = common.SEEDS,
    cluster = common.cluster(),
    network = { tcp = offers("processes") },
    run = function(c)
      local leader = common.settle(c)
      local isolated = choose(c:followers())
      local client = common.client_of(c, isolated)
      c:isolate(isolated)
      common.put(common.client_of(c, leader), "k", "v")
      c:heal()
      claim("partition.heal", function()
        common.await("the member catches up", function() return client:get("k", { serializable = true }) == "v" end)
      end)
    end,
  }
end

---Reads from an isolated leader as soon as the others have accepted a write, which may be before it steps down. The
---history checker decides whether that read may be stale.
---@param c faultline.cluster
---@param old faultline.member
---@param pinned faultline.client
local function read_while_deposed(c, old, pinned)
  local client = c:client { endpoints = c:followers(), timeout = common.scaled(1*s), reconnect = 1*s }
  spawn(function()
    for _ = 1, 100 do
      if old.role ~= "leader" then return end
      if (c:leader() or old) ~= old and client:put("deposed", "v") then return pinned:get("deposed") end
      sleep(E / 10)
    end
  end)
end

scenario "the leader is on the minority side" {
  claims = { "partition.minority-side", "partition.heal" },
  measures = { ["partition.minority-side"] = { "step_down_time" }, ["partition.heal"] = { "rejoin_time" } },
  needs = common.needs("leader"),
  seeds = common.SEEDS,
  cluster = common.cluster(),
  run = function(c)
    local old = common.settle(c)
    local pinned = common.pinned_to(c, old, common.scaled(1*s))
    c:isolate(old)
    local is_replaced = claim("partition.minority-side", function()
      local cut = now()
      local early_read = common.is_etcd and pinned:async("get", "k")
      if not common.is_etcd then read_while_deposed(c, old, pinned) end
      common.await("the leader steps down", function() return old.role ~= "leader" end,
        { within = common.on_etcd(guarantees.latest_step_down(E) + 200*ms) })
      record("step_down_time", now() - cut)
      if early_read then expect(early_read:await() == false, "a leader without a quorum serves no read") end
      common.put(common.client_of(c, common.await_successor(c, old)), "k", "new")
      local value = pinned:get("k") -- On a driver, the history checker decides whether it may be stale.
      if common.is_etcd then return expect(value == false, "the old leader serves no stale read") end
      expect(not pinned:put("minority", "v"), "the old leader accepts no write")
    end, common.FAULT_TOLERANT)
    common.expect_failover(c, old)
    local new = c:leader()
    c:heal()
    claim("partition.heal", function()
      local healed = now()
      common.await("the old leader follows the present one", function()
        return old.leader and (offers("several_leaders") or old.leader == (common.on_etcd(new) or c:leader()))
      end)
      record("rejoin_time", now() - healed)
      if not is_replaced then common.put(common.client_of(c, c:await_leader()), "k", "new") end
      local client = common.client_of(c, old, common.scaled(1*s))
      common.await("the old leader catches up", function() return client:get("k") == "new" end)
      expect_in_quorum(c, old, is_replaced, "new")
    end)
  end,
}

-- A leader usually steps down before it has a successor, which hides whether it confirms its role for a read. One that
-- was paused finds the read waiting when it resumes. On etcd, the scenario above demands that confirmation directly.
if not common.is_etcd and offers("failover") and checker_runs("history") then
  scenario "a paused leader resumes on the minority side" {
    claims = { "partition.minority-side" },
    needs = common.needs("leader"),
    seeds = common.SEEDS,
    cluster = common.cluster(),
    run = function(c)
      local old = common.settle(c)
      local pinned = common.pinned_to(c, old, common.scaled(1*s))
      common.put(pinned, "k", "old")
      claim("partition.minority-side", function()
        old:pause()
        c:isolate(old)
        common.put(common.client_of(c, common.await_successor(c, old), common.scaled(1*s)), "k", "new")
        local read = pinned:async("get", "k")
        sleep(E / 10)
        old:resume()
        read:await() -- The history checker decides.
      end, common.FAULT_TOLERANT)
    end,
  }
end

---@param clients faultline.client[]
---@return integer count of those whose write is acknowledged
local function writable(clients)
  local calls, count = {}, 0
  for i, client in ipairs(clients) do calls[i] = client:async("put", "k", now() .. "/" .. i) end
  for _, call in ipairs(calls) do count = count + (call:await() and 1 or 0) end
  return count
end

---@param c faultline.cluster
local function split_four(c)
  local m, clients = shuffle(c:members()), {}
  for i = 1, 4 do clients[i] = common.client_of(c, m[i], 1*s) end
  c:partition({ m[1], m[2] }, { m[3], m[4] })
  expect(writable(clients) == 0, "two of four voters commit nothing, even while one of them still leads")
  sleep(math.max(guarantees.latest_step_down(E), 2*s))
  local even = writable(clients)
  expect(even == 0 and c:leader() == nil, "neither half of an even split has a quorum")
  record("writable_of_2+2", even)
  c:partition({ m[1] }, { m[2], m[3], m[4] })
  for i = 2, 4 do common.time_to_write(c, { m[i] }) end
  record("writable_of_1+3", writable(clients))
  expect(not clients[1]:put("k", "minority"), "the minority accepts no write")
end

---A driver may work only at its own size. The leader gets the smaller side, which tempts the other to elect a second.
---@param c faultline.cluster
local function split_any(c)
  local members, sides, clients = { c:await_leader(), table.unpack(shuffle(c:followers())) }, { {}, {} }, { {}, {} }
  for i, m in ipairs(members) do
    local side = i <= #members // 2 and 1 or 2
    table.insert(sides[side], m)
    table.insert(clients[side], common.pinned_to(c, m, common.scaled(1*s)))
  end
  c:partition(sides[1], sides[2])
  local is_writable, count = {}, 0
  for _ = 1, 10 do
    for side = 1, 2 do
      if not is_writable[side] and writable(clients[side]) > 0 then is_writable[side], count = true, count + 1 end
    end
    sleep(E)
  end
  record("writable_sides", count)
  expect(count <= 1, "only one side acknowledges writes")
end

scenario "no partition gives two sides that accept writes" {
  claims = { "partition.shapes" },
  arms = common.on_etcd { "election", "history" },
  needs = common.needs(),
  seeds = common.SEEDS,
  cluster = common.cluster { members = common.on_etcd(4) },
  run = function(c)
    common.settle(c)
    claim("partition.shapes", function()
      if common.is_etcd then split_four(c) else split_any(c) end
    end)
  end,
}

if common.is_etcd or offers("failover") then
  scenario "two sides ask the same voter" {
    claims = { "partition.shapes" },
    needs = common.needs("leader"),
    seeds = 3,
    cluster = common.cluster(),
    run = function(c)
      common.settle(c)
      claim("partition.shapes", function() elections.contest(c) end, common.FAULT_TOLERANT)
    end,
  }
end
