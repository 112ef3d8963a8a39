-- Correct lists, logs, sets and queues that live in the driver, behind idle processes. It has no registers.
local driver = {
  name = "model", programs = { "./idle" }, ready = 80,
  guarantees = { "isolation", "log", "progress" },
  isolation = { serializable = "strict-serializable" },
  delivery = { fifo = true },
}
local stores = {}

local function store(kind, key)
  stores[kind .. key] = stores[kind .. key] or {}
  return stores[kind .. key]
end

local function copy(list) return table.move(list, 1, #list, 1, {}) end

local function contact(m) tcp(m, 80):send("."):read_all() end

function driver.start() return { "idle" } end

function driver.transact(m, ops)
  contact(m)
  local reads = {}
  for _, op in ipairs(ops) do
    if op[1] == "read" then reads[#reads + 1] = copy(store("list", op[2])) end
    if op[1] == "append" then table.insert(store("list", op[2]), op[3]) end
  end
  return reads
end

function driver.append(m, key, value)
  contact(m)
  table.insert(store("log", key), value)
  return #store("log", key)
end

function driver.read_log(m, key, from)
  contact(m)
  local entries, log = {}, store("log", key)
  for offset = math.max(from, 1), #log do entries[#entries + 1] = { offset, log[offset] } end
  return entries
end

function driver.add(m, key, value)
  contact(m)
  table.insert(store("set", key), 1, value)
  return true
end

function driver.read_set(m, key)
  contact(m)
  return shuffle(copy(store("set", key)))
end

function driver.enqueue(m, key, value)
  contact(m)
  table.insert(store("queue", key), value)
  return true
end

function driver.dequeue(m, key)
  contact(m)
  return table.remove(store("queue", key), 1)
end

return driver
