-- What the audit asks of a sound cluster, and what it says of the rest, by
-- scenarios/manual/reference/fuzzer-parameters.md.
-- test: sh ROOT/tests/harness/lua_laws/run.sh PROGRAM sim/script/audit FILE
local law, new_cluster = require "law", require "cluster"
local is, has, BOTH = law.is, law.has, law.BOTH
local KINDS = { "driver", "etcd", "core", "external" }
local STEPS = { "catch_up", "serve", "idle", "lead", "minority", "membership" }
local OPTIONAL = { "registers leases delete cas revisions", "leases", "failover", "transfer", "transfer", "change",
  "has_one_leader", "has_own_copies", "checks_store" }

-- The manual's table: the first thing that each step lacks.
local function list_needs(model, has_commits)
  local offers, target, needs = model.offers, model.target, {}
  local function need(steps, is_there, of_driver, of_core)
    for step in pairs(law.set(is_there and "" or steps)) do
      needs[step] = needs[step] or not target.has_driver and of_core or of_driver
    end
  end
  local has_turns = target.has_driver and offers.failover and offers.registers and not offers.native and #model.c >= 3
  need("catch_up", has_commits or #model.c == 1 or target.has_own_copies and target.checks_store,
    "commit in status, or get_own and the guarantee store")
  need("lead", offers.transfer or has_turns, "move_leader", "transfer")
  need("idle lead", target.has_one_leader, "leader or status", "state")
  need("minority", offers.failover, "the guarantee failover")
  need("membership", offers.change, "add_member and remove_member", "change")
  need("serve lead minority membership", offers.registers or offers.logs, "get and put")
  return needs
end

law.times("a sound cluster passes exactly the steps that it offers", 500, function()
  local kind, size, lacks = choose { "driver", choose(KINDS) }, choose { 1, 2, 3, 3, 4, 5 }, ""
  for _, name in ipairs(OPTIONAL) do lacks = lacks .. (random(4) == 1 and " " .. name or "") end
  if size == 4 and lacks:find "transfer" then size = 5 end -- Two quorums of four share two members, and either may win.
  local model, has_commits = new_cluster(kind, size, lacks), kind ~= "driver" or random(3) > 1
  model.offers.native, model.offers.logs = random(5) == 1, kind == "driver" and choose(BOTH)
  function model.reports_commit() return has_commits end
  local named = random(5) > 1 and { table.unpack(shuffle { table.unpack(STEPS) }, 1, random(2)) } or nil
  law.given { model.offers, has_commits, named }

  local needs, counts, has_lack, is_too_small, has_step = list_needs(model, has_commits), {}, false, false, false
  for _, step in ipairs(named or STEPS) do
    if needs[step] then
      has_lack = true
    elseif size < 3 and (step == "minority" or step == "membership") then
      counts[step], is_too_small = 0, true
    else
      counts[step], has_step = 1, true
    end
  end

  local is_complete = has_step and not (named and (has_lack or is_too_small))
  is(is_complete and not is_too_small and "passed" or "incomplete", model.audit { steps = named })
  is({ counts, is_complete, named ~= nil and has_lack }, { model.steps, model.is_complete, model.lack ~= nil })
  if model.lack then is(needs[model.lack[1]], model.lack[2]) end
  if size == 1 then return end

  local gaps, has_copies = table.concat(model.gaps, ", "), model.target.has_own_copies and model.target.checks_store
  for place = 2, #STEPS do is(needs[STEPS[place]], gaps:match(STEPS[place] .. " %(needs (.-)%)")) end
  is(has_commits, not gaps:find "commit indexes")
  is(kind == "driver" and model.offers.registers == true and not has_copies, gaps:find "member's copy" ~= nil)
end)

law.each("each voter serves each offered operation", { KINDS, { "", "leases", "delete cas", "has_one_leader" } },
  function(kind, lacks)
    local model, wanted = new_cluster(kind, 3, lacks), "get put watch event"
    if lacks ~= "delete cas" then wanted = wanted .. " delete txn" end
    local has_leases = lacks ~= "leases" and (lacks ~= "has_one_leader" or kind == "driver")
    if has_leases then wanted = wanted .. " grant keepalive revoke" end
    is("passed", model.audit "serve")
    for _, m in ipairs(model.c) do is(law.set(wanted), m.served) end
    is(has_leases, model.has_exercised_lease == true)
  end)

law.each("a lease is exercised only by a read after its renewal", { { "keepalive", "get" } }, function(failing)
  local model = new_cluster("core", 3)
  function model.refuses(_, operation) return model.counts.grant and operation == failing and "unavailable" end
  model.audit "serve"
  is(nil, model.has_exercised_lease)
end)

law.each("each voter leads, by transfers or by turns", { { 3, 5 }, { "", "transfer" } }, function(size, lacks)
  local model = new_cluster("driver", size, lacks)
  local first = model.leader
  is("passed", model.audit "lead")
  for _, m in ipairs(model.c) do law.that((m.has_committed or m == first) and not m.is_cut, m.name .. " has led") end
end)

law.each("another winner of turns leaves only a named step incomplete", { BOTH, BOTH }, function(is_named, has_gap)
  local model = new_cluster("driver", 3, "transfer")
  model.leader = model.c[1]
  function model.rank(m) return -m.id end
  function model.refuses(_, operation) return has_gap and operation == "copy" and "unavailable" end
  is((is_named or has_gap) and "incomplete" or "passed", model.audit(is_named and "lead"))
  has("lead, of m3, because the protocol elected another", model.gaps)
end)

law.each("the minority is the largest, but one member of a driver", { KINDS, { 3, 4, 5, 7 } }, function(kind, size)
  local model, fault = new_cluster(kind, size), choose { "isolate", "crash", "power_off" }
  local minority = kind == "driver" and 1 or (size - 1) // 2
  is("passed", model.audit { steps = { "minority" }, fault = fault })
  is({ minority, size * minority }, { model.most_faults, model.counts[fault] })
end)

law.rows("a step needs enough running voters", {
  { 3, 1, "serve", "passed" }, { 4, 2, "serve", "abandoned" }, { 3, 3, "serve", "abandoned" },
  { 5, 1, "minority", "passed" }, { 5, 2, "minority", "incomplete" }, { 5, 1, "membership", "incomplete" },
  { 5, 1, "lead", "passed" }, { 5, 1, "lead", "incomplete", "transfer" },
}, function(size, down, step, wanted, lacks)
  local model = new_cluster(lacks and "driver" or choose(KINDS), size, lacks)
  for id = 1, down do model.c[id].alive, model.c[id].role = false, nil end
  is(wanted, model.audit { steps = { "idle", step } })
end)

law.rows("a cluster that has not formed is left to the final checks", {
  { "core", function(m) m.role = "follower" end }, { "driver", function(m) m.leader = m.id > 1 and m.leader end },
  { "driver", function(m) m.is_internal = true end },
  { "etcd", function(_, model) model.native.membership = function() end end },
  { "core", function(_, model) model.target.checks_progress = false end },
}, function(kind, distort)
  local model = new_cluster(kind, 3)
  function model.distort(m) distort(m, model) end
  is({ "abandoned", {} }, { model.audit(), model.counts })
end)

law.each("the configuration comes from the newest running member", { KINDS, { 1, 4 }, BOTH }, function(kind, id, is_up)
  local model = new_cluster(kind, 4)
  local old, membership = model.c[id], model.native.membership
  old.is_removed, old.alive, old.role, old.term, old.applied = true, is_up, "leader", 0, is_up and 99 or 999
  function model.native.membership(m)
    law.that(m ~= old, "a removed member is not asked")
    return membership()
  end
  is("passed", model.audit "serve")
end)

law.each("commit indexes before or after the audit close that gap", { BOTH }, function(is_before)
  local model = new_cluster("driver", 3)
  function model.reports_commit() return (model.time == 0) == is_before end
  is({ "passed", {} }, { model.audit "serve", model.gaps })
end)

law.each("a member without a commit index needs a copy", { { "", "has_own_copies" } }, function(lacks)
  local model = new_cluster("driver", 3, lacks)
  function model.reports_commit(m) return m.id ~= 2 end
  is(lacks == "" and "passed" or "incomplete", model.audit "catch_up")
end)

law.each("a status that briefly lacks its index does not end a catch-up", { BOTH }, function(is_stuck)
  local model, gap = new_cluster("driver", 3), random(2, 4)
  local asked = 0
  function model.native.commit_lag(m)
    if m.id ~= 2 or not model.mark then return 100, 100 end
    asked = asked + 1
    if asked ~= gap then return (is_stuck or asked < gap) and 99 or 100, 100 end
  end
  is(not is_stuck, model.audit "catch_up" == "passed")
end)

law.times("a member that was behind and then reports no index leaves the audit incomplete", 1, function()
  local model, asked = new_cluster("driver", 3), 0
  function model.native.commit_lag(m)
    if m.id ~= 2 or not model.mark then return 100, 100 end
    asked = asked + 1
    if asked == 1 then return 99, 100 end
  end
  is("incomplete", model.audit "catch_up")
end)

law.each("only real etcd gets new clients for a second audit", { KINDS }, function(kind)
  local model = new_cluster(kind, 3)
  is({ "passed", "passed" }, { model.audit "serve", model.audit "serve" })
  is(kind == "etcd" and 6 or 3, model.client_count)
end)

law.each("an empty list announces the steps, and a wrong one is refused", { KINDS }, function(kind)
  local model = new_cluster(kind, 3, "change")
  is({ "incomplete", {} }, { model.audit { steps = {} }, model.counts })
  is({ catch_up = 0, serve = 0, idle = 0, lead = 0, minority = 0 }, model.steps)
  is({ "wrong steps", "wrong steps" }, { model.audit "led", model.audit { steps = { lead = true } } })
end)

law.times("an audit that can take no step is incomplete", 1, function()
  local model = new_cluster("driver", 3, "registers leases delete cas revisions has_one_leader has_own_copies")
  function model.reports_commit() return false end
  is({ "incomplete", {} }, { model.audit(), model.steps })
end)

law.each("turns need the simulation, failover and registers", { { "", "native", "failover", "registers" } },
  function(obstacle)
    local model = new_cluster("driver", 3, "transfer " .. obstacle)
    model.offers.native = obstacle == "native"
    is(obstacle == "" and "passed" or "incomplete", model.audit "lead")
  end)
