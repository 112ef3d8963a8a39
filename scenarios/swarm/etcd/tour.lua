-- Uses every option of the requests about keys, leases and watches once, one request at a time. The checkers then know
-- the whole state, and so the only right reply. It avoids what only finds etcd's known bugs.

local FIRST, END = "tour/", "tour0"
local A, B, C, D, ABSENT = "tour/a", "tour/b", "tour/c", "tour/d", "tour/none"

-- Each sort target gives another order, without ties.
---@param cli faultline.client
---@return string[] values in ascending order
local function fill(cli)
  local values = {}
  for rank = 1, 6 do values[rank] = unique_value() end
  for _, put in ipairs { { B, 1 }, { C, 2 }, { A, 5 }, { C, 3 }, { C, 6 }, { B, 4 } } do
    cli:put(put[1], values[put[2]], { prev_kv = true })
  end
  return values
end

---@param cli faultline.client
---@param start integer
local function read(cli, start)
  for _, target in ipairs { "key", "version", "create", "mod", "value" } do
    for _, order in ipairs { "+", "-" } do cli:range(FIRST, END, { sort = order .. target, limit = random(2) }) end
    cli:range(FIRST, END, { sort = target })
  end
  for limit = 1, 4 do cli:range(FIRST, END, { limit = limit, keys_only = limit % 2 == 0 }) end
  cli:range(FIRST, END, { count_only = true, limit = 1 })
  cli:range(FIRST, END, { count_only = true, rev = start + 2 })
  cli:range(FIRST, END, { limit = 1, rev = start + 4 })
  cli:range(A, C, { serializable = true })
  cli:range(C, A)
end

-- Each guard is a nested transaction of its own, so that one request shows all their outcomes.
---@param cli faultline.client
---@param target string
---@param operands any[]
local function compare(cli, target, operands)
  local guards = {}
  for _, relation in ipairs { "=", "!=", "<", ">" } do
    for _, operand in ipairs(operands) do
      for _, keys in ipairs { { B }, { ABSENT }, { A, END } } do
        guards[#guards + 1] = { "txn", { compare = { { keys[1], target, relation, operand, keys[2] } } } }
      end
    end
  end
  cli:txn { success = guards }
end

---@param cli faultline.client
local function transact(cli)
  local all, previous = { "range", FIRST, END }, { prev_kv = true }
  local is_there, is_new = { A, "version", ">", 0 }, { D, "version", "=", 0 }
  cli:txn { compare = { is_there, is_new }, success = {
    { "put", D, unique_value(), previous },
    { "txn", { compare = { is_new }, success = { { "put", A, unique_value(), previous } } } }, all,
  } }
  cli:txn { compare = { is_there, is_new }, failure = { { "delete", D, previous }, { "put", C, "" }, all } }
  cli:delete(ABSENT, nil, previous)
  cli:put(ABSENT, unique_value(), { ignore_lease = true })
end

---@param cli faultline.client
local function use_leases(cli)
  local first, second = cli:grant(1*hour), cli:grant(2*hour)
  if not (first and second) then return end
  cli:txn { success = {
    { "put", A, unique_value(), { lease = first } }, { "put", B, unique_value(), { lease = first } },
  } }
  cli:put(C, nil, { lease = first, ignore_value = true, prev_kv = true })
  cli:put(A, unique_value(), { ignore_lease = true })
  cli:put(B, unique_value(), { lease = second })
  compare(cli, "lease", { 0, first, second })
  for _, lease in ipairs { first, second } do
    lease:keepalive()
    lease:ttl { keys = true }
    cli:leases()
    lease:revoke()
    cli:range(FIRST, END)
    cli:lease(lease.id):ttl()
  end
  cli:leases()
end

-- The checkers accept the events of one revision in any order.
---@param cli faultline.client
---@param watch? faultline.watch
local function write_in_order(cli, watch)
  local puts = { { "put", B, unique_value() }, { "put", C, unique_value() }, { "put", A, unique_value() } }
  local reply = cli:txn { success = puts }
  local keys = {}
  while reply and watch and #keys < 3 do
    local event = watch:next { within = 1*s }
    if not event then return end
    if event.mod_revision == reply.revision then keys[#keys + 1] = event.key end
  end
  expect(#keys == 0 or table.concat(keys) == B .. C .. A, "events have the order of their transaction")
end

---@param cli faultline.client
---@param revision integer
local function compact(cli, revision)
  cli:compact(revision)
  for past = revision - 1, revision do
    cli:range(FIRST, END, { rev = past })
    cli:txn { success = { { "get", A }, { "txn", { success = { { "get", B, { rev = past } } } } } } }
  end
  local late = cli:watch(FIRST, { ["end"] = END, rev = revision - 1 })
  if late then local _ = late:next { within = 300*ms } end
end

---@param cli faultline.client
---@return boolean has_run
return function(cli)
  local start, watches = cli:delete(FIRST, END), {}
  if not start then return false end
  local function watch(options)
    options["end"], options.rev = END, start + 1
    watches[#watches + 1] = cli:watch(FIRST, options) or nil
  end
  watch { prev_kv = true }
  watch { filter = "noput" }
  local values = fill(cli)
  read(cli, start)
  compare(cli, "version", { 0, 1, 2, 3 })
  compare(cli, "create", { 0, start + 1, start + 2 })
  compare(cli, "mod", { 0, start + 5, start + 6, start + 7 })
  compare(cli, "value", { "", values[4], values[4] .. "0", values[6] })
  transact(cli)
  use_leases(cli)
  watch { prev_kv = true, filter = "nodelete" } -- These two catch up from the store.
  watch {}
  sleep(300*ms)
  write_in_order(cli, watches[#watches])
  cli:delete(A, C, { prev_kv = true })
  cli:delete(FIRST, END)
  sleep(100*ms)
  compact(cli, start + 3)
  for _, each in ipairs(watches) do each:cancel() end
  return true
end
