-- c:turn on the model of a cluster, by scenarios/manual/reference/fuzzer-parameters.md.
-- test: sh ROOT/tests/harness/lua_laws/run.sh PROGRAM sim/script/audit FILE
local law, new_cluster = require "law", require "cluster"
local is, has, BOTH = law.is, law.has, law.BOTH

local function first(model, count) return { table.unpack(model.c, 1, count) } end

law.each("a stall is a finding only if those members must be a quorum",
  { { "driver", "etcd" }, { 2, 3, 4 }, { "", "failover", "checks_progress" }, BOTH },
  function(kind, count, lacks, is_open)
    local model, wanted = new_cluster(kind, 5, lacks), "m1 serves no write while a minority is cut off"
    model.target.has_open_size = is_open
    function model.refuses() return "unavailable" end
    if lacks ~= "" or kind == "driver" and count == 3 and not is_open then wanted = "abandoned" end
    is(count == 2 and "no majority" or wanted, model.turn(first(model, count)))
  end)

law.rows("a turn needs a running quorum that serves clients", {
  { function(c) c[1].alive = false end, "abandoned" },
  { function(c) c[1].is_learner = true end, "abandoned" },
  { function(c) c[1].is_internal = true end, "passed" },
  { function(c) c[1].is_internal, c[2].is_internal = true, true end, "abandoned" },
}, function(change, wanted)
  local model = new_cluster("driver", 3)
  change(model.c)
  is(wanted, model.turn(first(model, 2)))
end)

law.each("the readers are the writer, and the pivot if it reads", { BOTH, { 1, 2 }, BOTH },
  function(has_key, writer, other_reads)
    local model = new_cluster("driver", 3)
    function model.refuses(m, operation) return m.id ~= writer and (operation == "put" or not other_reads) and "no" end
    local _, found, readers = model.turn(first(model, 2), { read = has_key and "k" or nil })
    is({ writer, writer, has_key and writer == 1 and other_reads and 2 or 1 }, { found.id, readers[1].id, #readers })
    is(has_key, model.counts.get ~= nil)
  end)

law.each("a read precedes the write, but may wait for it", { { "never", "until a write", "always" } }, function(when)
  local model, order = new_cluster("driver", 3), {}
  function model.refuses(_, operation)
    table.insert(order, operation)
    return operation == "get" and (when == "always" or when == "until a write" and not model.counts.put) and "no"
  end
  has(when == "always" and "m1 serves no read" or "passed", model.turn(first(model, 2), { read = "k" }))
  is({ "get", when == "never" and "put" or "get" }, { order[1], order[#order] })
end)

law.rows("a member is asked again after an early sync, half a timeout after an error, or if it stays silent", {
  -- In election timeouts: a reply's latency, the time between syncs, when to look, and the bounds of the interval.
  { 0, 0.1, 0, 0.1, 0.25 }, { 0, math.huge, 0, 0.5, 0.7 }, { 0, 0.1, 2.6, 0.5, 0.7 }, { 0.2, 0.005, 0, 0.2, 0.35 },
  { math.huge, math.huge, 0, 1, 1.3 },
}, function(latency, sync_interval, from, least, most)
  local model, times = new_cluster("driver", 3), {}
  local election = model.target.election
  model.sync_interval = sync_interval * election
  function model.latency() return #times < 2 and latency * election or 0 end
  function model.refuses(m)
    if m.id == 1 and model.time >= from * election then table.insert(times, model.time / election) end
    return #times < 2 and "no"
  end
  is("passed", model.turn(first(model, 2)))
  local interval = law.given(times[2] - times[1])
  law.that(least <= interval and interval <= most, "the interval is within its bounds")
end)

law.each("a reply is noticed within a hundredth of a timeout", { { 0.05, 0.3 } }, function(latency)
  local model = new_cluster("driver", 1)
  function model.latency() return latency * model.target.election end
  is("passed", model.turn(first(model, 1)))
  law.that(model.time <= 0.011 + (latency + 0.01) * model.target.election, "the turn ends at once")
end)

law.each("a short turn waits five timeouts for its step", { { 2.4, 4.9, 5.1 }, { 0, 1 } }, function(step_at, wait)
  local model, calls = new_cluster("driver", 3), {}
  local left = step_at * model.target.election
  for _, name in ipairs { "admit_pivot", "cut_short" } do model.native[name] = function() calls[name] = true end end
  function model.native.await_last_step(within)
    left = left - within
    return left <= 0
  end
  is(step_at < 5, model.turn(first(model, 2), { steps = 1, wait = wait }) == "passed")
  is({ admit_pivot = wait > 0 or nil, cut_short = step_at > 5 or nil }, calls)
end)
