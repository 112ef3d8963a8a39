-- For each input, a scenario that uses it and one that does not. Both stand on the same lines, so their evidence has
-- the same names. `--param cases=` lists those to declare, such as idle-load,used-load,failing.
local kinds = {}

function kinds.load(is_used)
  return { run = function(c)
    expect(c:client():put("k", "v"))
    c:load { clients = 1, timeout = is_used and 1*s or 200*us }
    sleep(50*ms)
  end }
end

function kinds.request(is_used)
  return { run = function(c)
    local client = c:client()
    expect(client:put("k", "v"))
    client:compact(is_used and 1 or 1000)
  end }
end

function kinds.point(is_used)
  return { run = function(c)
    at(is_used and "send MsgApp" or "send MsgSnap", { nth = 1 }, function(m) m:slow(2) end)
    expect(c:client():put("k", "v"))
  end }
end

function kinds.handler(is_used)
  return { run = function(c)
    local app = c:app { "sh", "-c", is_used and "echo leading 7" or "echo is leader 0", exits = {final = "completed"} }
    app:on("^leading (%d+)", function(_, token) expect(tonumber(token) > 0) end)
    sleep(1*s)
  end }
end

function kinds.fault(is_used)
  return { run = function(c)
    c:isolate(c:await_leader())
    if is_used then sleep(1*s) end
  end }
end

function kinds.injector(is_used)
  return { run = function(c)
    c:await_leader()
    c:nemesis { kinds = { "crash" }, every = is_used and 1*s or 1*hour, during = 3*s }
    sleep(4*s)
  end }
end

function kinds.mode(is_used)
  return { failure_mode = "leader", run = function(c)
    local leader = c:await_leader()
    if is_used then c:measure_failure(function() leader:crash() leader:restart() end) end
  end }
end

function kinds.metric(is_used)
  return { expect = { { of = "size", max = 9 } }, run = function() record(is_used and "size" or "other", 1) end }
end

function kinds.option(is_used)
  return { cluster = is_used and {} or { ordered_names = true }, run = function(c) c:await_leader() end }
end

function kinds.assertion(is_used)
  return { run = function(c)
    for _ = 1, is_used and 1 or 0 do
      expect(c:client():put("k", "v"))
    end
  end }
end

function kinds.sometimes(is_used)
  return { seeds = 2, run = function() sometimes("it happens", is_used) end }
end

-- Only some seeds fire this point, so a shard may have none of them.
function kinds.rare(is_used)
  return { run = function(c)
    local is_lucky = random() < 0.4
    kinds.point(is_used and is_lucky).run(c)
  end }
end

-- These two are inputs of the command.
function kinds.param(is_used)
  return { run = function() expect(not is_used or param("size", 1) > 0) end }
end

function kinds.value(is_used)
  return { run = function() param_used("cases", "any", is_used) end }
end

-- A single member sends no message, so only the other point of the grid can fire the injection point.
local function declare_grid(name, is_used)
  local options = kinds.point(is_used)
  options.grid = { members = { 1, 3 } }
  options.cluster = function(p) return { members = p.members } end
  experiment(name)(options)
end

for name in param("cases", ""):gmatch "[^,]+" do
  local use, kind = name:match "^(%a+)-(%a+)$"
  if name == "failing" then
    scenario(name) { run = function() expect(false, "it always fails") end }
  elseif kind == "grid" then
    declare_grid(name, use == "used")
  else
    scenario(name)(kinds[kind](use == "used"))
  end
end
