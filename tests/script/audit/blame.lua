-- The audit of a cluster with one flaw: it blames the right member, unless the flaw ends in time or has an excuse.
-- test: sh ROOT/tests/harness/lua_laws/run.sh PROGRAM sim/script/audit FILE
local law, new_cluster = require "law", require "cluster"
local is, has, BOTH = law.is, law.has, law.BOTH
local KINDS = { "driver", "etcd", "core", "external" }

-- A flaw gets the model and its victim, and shows for as long as `is_on` returns true.
local function refusing(failing, condition)
  return function(model, victim, is_on)
    function model.refuses(m, operation)
      return m == victim and operation == failing and (not condition or condition(model)) and is_on() and "unavailable"
    end
  end
end

local function distorting(change)
  return function(model, victim, is_on)
    function model.distort(m)
      if m == victim and is_on() then change(m, model) end
    end
  end
end

local function ignoring_transfers(model, victim, is_on)
  function model.transfer(m)
    if m ~= victim or not is_on() then model.leader = m end
  end
end

local FLAWS = {
  { "catch_up", "does not catch up", distorting(function(m) m.applied = 99 end), "at index 99, and a peer was at 100" },
  { "serve", "serves no write", refusing "put" },
  { "serve", "serves no read", refusing "get" },
  { "serve", "serves no delete", refusing "delete" },
  { "serve", "serves no swap", refusing "txn" },
  { "serve", "serves no watch", refusing "watch" },
  { "serve", "serves no watch", refusing "event" },
  { "serve", "serves no lease", refusing "grant" },
  { "serve", "serves no lease", refusing "keepalive" },
  { "serve", "serves no lease", refusing "revoke" },
  { "idle", "does not stay the leader", distorting(function(m, model) m.term = model.time end), "no leader has lasted",
    is_of_leader = true },
  { "lead", "cannot become the leader", refusing "transfer" },
  { "lead", "cannot become the leader", ignoring_transfers, "transfers have had no effect" },
  { "lead", "commits nothing as the leader", refusing "put" },
  { "minority", "serves no read while a minority is cut off",
    refusing("get", function(model) return model.fault_count > 0 end) },
  { "membership", "cannot remove a member", refusing "remove", is_of_leader = true },
}

-- The flaw lasts for `length` from the moment at which it first shows.
local function with_flaw(flaw, length_of)
  local model, began = new_cluster(choose(KINDS), choose { 3, 5 }), nil
  local victim = flaw.is_of_leader and model.leader or model.c[model.leader.id % #model.c + 1]
  flaw[3](model, victim, function()
    began = began or model.time
    return not length_of or model.time < began + length_of(model)
  end)
  return model, victim.name .. " " .. flaw[2]
end

law.each("a flaw that outlasts the patience is found", { FLAWS }, function(flaw)
  local model, wanted = with_flaw(flaw, function(model) return model.patience + 3 * model.target.election end)
  is(wanted, model.audit(flaw[1]))
  is(flaw[1], model.finding.step)
  has(flaw[4] or 'failed with "unavailable"', model.finding.detail)
end)

law.each("a flaw that ends in time is not", { FLAWS }, function(flaw)
  local model = with_flaw(flaw, function(model) return model.patience - 3 * model.target.election end)
  is("passed", model.audit(flaw[1]))
end)

law.each("a lasting or recurring fault excuses a flaw, and one that has ended does not",
  { FLAWS, { "lasting", "recurring", "ended" } }, function(flaw, fault)
    local model, wanted = with_flaw(flaw)
    function model.fault_end() return ({ lasting = math.huge, recurring = model.time - 1, ended = 20 })[fault] end
    is(fault == "ended" and wanted or "abandoned", model.audit(flaw[1]))
  end)

law.each("the patience begins at a fault's end, and grows with the data", { { 0, 7 }, { 0, 9 }, { -0.1, 0.1 } },
  function(fault_end, allowance, excess)
    local more = fault_end + allowance + excess
    local model, wanted = with_flaw(FLAWS[2], function(model) return model.patience + more end)
    function model.fault_end() return model.time > fault_end and fault_end or math.huge end
    model.target.data_allowance = allowance
    is(excess < 0 and "passed" or wanted, model.audit "serve")
  end)

law.each("nobody is blamed once a member has exited or left", { KINDS, { "exits", "leaves", "all exit" } },
  function(kind, event)
    local model = new_cluster(kind, 3)
    function model.refuses(asked)
      for _, m in ipairs(event == "all exit" and model.c or { asked }) do
        m.role, m.alive, m.is_removed = nil, event == "leaves", event == "leaves"
      end
      return "unavailable"
    end
    is("abandoned", model.audit "serve")
    has("a member exited or left", model.gaps)
  end)

law.each("a member that was down before the audit excuses nobody", { KINDS }, function(kind)
  local model = new_cluster(kind, 3)
  model.c[3].alive = false
  function model.refuses(m) return m.id == 2 and "unavailable" end
  is("m2 serves no write", model.audit "serve")
end)

law.each("only the survivors of an outage must run", { { "crash", "power_off" } }, function(fault)
  local model = new_cluster(choose(KINDS), 3)
  function model.refuses() return not model.c[2].alive and "unavailable" end
  is("m1 serves no write while a minority is down", model.audit { steps = { "minority" }, fault = fault })
  has("without m2 and", model.finding.detail)
  model = new_cluster(choose(KINDS), 3)
  function model.refuses() return not model.c[2].alive and "unavailable" end
  is("passed", model.audit { steps = { "minority" }, fault = fault, victims = { model.c[3] } })
end)

law.rows("some errors mean that the audit cannot ask", {
  { "etcd", "serve", "put", "no space", "abandoned" },
  { "driver", "lead", "transfer", "bad leader transferee", "incomplete" },
  { "driver", "lead", "transfer", "unavailable", "cannot become the leader" },
  { "etcd", "lead", "transfer", "bad leader transferee", "cannot become the leader" },
}, function(kind, step, failing, code, wanted)
  local model = new_cluster(kind, 3)
  function model.refuses(_, operation) return operation == failing and code end
  has(wanted, model.audit(step))
end)

law.each("an addition is repeated only if it had no effect and no retries", { KINDS, { "unavailable", "timeout" } },
  function(kind, code)
    local model = new_cluster(kind, 3)
    function model.refuses(_, operation) return operation == "add" and model.counts.add == 1 and code end
    has(kind ~= "driver" and code ~= "timeout" and "passed" or "cannot add a member", model.audit "membership")
  end)

law.each("a leader must last 2.5 election timeouts, also without terms", { { 2.4, 3.1 } }, function(tenure)
  local model = new_cluster(choose(KINDS), 3)
  function model.distort(m) m.role = model.time // (tenure * model.target.election) % 3 + 1 == m.id and "leader" end
  has(tenure < 2.5 and "does not stay the leader" or "passed", model.audit "idle")
end)

law.times("a write counts only if its member still leads", 1, function()
  local model = new_cluster(choose(KINDS), 3)
  function model.refuses(m, operation)
    if m.id == 2 and operation == "put" then model.transfer(model.c[1]) end
  end
  is("m2 commits nothing as the leader", model.audit "lead")
  has("it has lost the leadership", model.finding.detail)
end)

law.each("only an external core gets time for a backlog, while its logs advance", { KINDS, BOTH },
  function(kind, advances)
    local model, refused = new_cluster(kind, 3), 0
    function model.refuses()
      model.commit = model.commit + (advances and 3 or 2) -- A request itself explains two entries.
      if model.time >= 2.5 * model.patience then return nil end
      refused = refused + 1
      return "timeout"
    end
    local is_served = kind == "external" and advances
    has(is_served and "passed" or "serves no write", model.audit "serve")
    if is_served then is(3 * 3, model.counts.put - refused) end -- Each member gets three writes.
  end)

law.each("a member gets time while it catches up, on slower links if that is harmless", { KINDS, BOTH, { 0, 5 } },
  function(kind, is_native, allowance)
    local model = new_cluster(kind, 3)
    model.offers.native, model.target.data_allowance = is_native, allowance
    function model.distort(m)
      if m.id == 2 then m.applied = math.floor(model.time) end
    end
    is("passed", model.audit "catch_up")
    is(kind == "driver" and not is_native and allowance == 0, model.counts.late == 1)
    is((kind == "driver" or kind == "external") and 1 or nil, model.counts.put)
  end)

-- --- copies ---

law.each("the odd copy of a server is found", { KINDS, { 1, 2, 3, 5 }, { "", "checks_store", "has_own_copies" } },
  function(kind, odd, lacks)
    local model = new_cluster(kind, 5, lacks)
    local wrong = choose { { nil, "no value" }, { "a\nb", '"a?b"' } }
    function model.copy_of(m) return m.id == odd and { a = "1", k = wrong[1] } or { a = "1", k = "v" } end
    local is_compared = kind == "driver" and lacks == "" or kind == "etcd" and lacks ~= "checks_store"
    is(is_compared and ("m%d members disagree"):format(odd) or "passed", model.audit "catch_up")
    if is_compared then has(('key "k" has %s on m%d, but "v" on m'):format(wrong[2], odd), model.finding.detail) end
  end)

local COPIES = { "usual", "odd", "changing", "unreadable" }
law.each("a finding needs two readable copies that stand still and differ", { COPIES, COPIES }, function(first, second)
  local model, states = new_cluster(choose { "driver", "etcd" }, 2), { first, second }
  function model.copy_of(m) return { k = states[m.id] == "changing" and tostring(model.time) or states[m.id] } end
  function model.refuses(m) return states[m.id] == "unreadable" and "unavailable" end

  local is_there, wanted = law.set(first .. " " .. second), "passed"
  if first ~= second then wanted = "members disagree" end
  if is_there.changing or is_there.unreadable then wanted = "incomplete" end
  has(wanted, model.audit "catch_up")
end)

law.each("a copy may become readable or equal until the deadline", { { "driver", "etcd" }, BOTH, BOTH },
  function(kind, is_readable, becomes_equal)
    local model = new_cluster(kind, 3)
    local function is_early() return model.time < model.patience end
    function model.copy_of(m) return { k = m.id == 2 and (is_early() or not becomes_equal) and "odd" or "v" } end
    function model.refuses(m) return m.id == 2 and not is_readable and is_early() and "unavailable" end
    is(becomes_equal and "passed" or is_readable and "m2 members disagree" or "incomplete", model.audit "catch_up")
  end)

law.each("etcd sends all keys only after a difference, and if they are few", { { 0, 5 } }, function(allowance)
  local model = new_cluster("etcd", 3)
  model.target.data_allowance = allowance
  function model.copy_of(m) return { k = m.name } end
  is("m2 members disagree", model.audit "catch_up")
  is({ 100, allowance == 0 and "all" or 100 }, { model.limits[1], model.limits[#model.limits] })
end)
