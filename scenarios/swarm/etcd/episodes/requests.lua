-- The operations of clients. They use three keys, so that they meet, and aim their revisions at compactions and
-- deletions, where the store's behaviour changes. None expects anything: the checkers see the replies.

local KEYS, FIRST_KEY, KEYS_END = { "k/a", "k/b", "k/c" }, "k/", "k0"
local FLOOD_WRITES = 200 -- More than a small queue holds.
local WATCHES_MAX = 12
local FUTURE_DISTANCE = 40 -- Revisions; few episodes write as many.
local CHECKPOINT_AGE = 5*min -- etcd has no flag for this interval.
local USER, ROLE, PASSWORD = "paired", "paired", "secret"

---@type table<string, episodes.operation>
local all = {}

---@param state episodes.state
---@param revision? integer|false
local function note_revision(state, revision) state.latest = math.max(state.latest, revision or 0) end

---@param task episodes.task
---@return integer
local function edge_revision(task)
  local state = task.state
  local edges = { state.compacted, state.compacted, state.deleted, state.latest }
  if state.uses.future_revisions then table.insert(edges, state.latest + FUTURE_DISTANCE) end
  return math.max(1, task.dice:choose(edges) + task.dice:choose { -1, 0, 0, 1 })
end

-- A deletion of an absent key changes nothing, so the state keeps a guess at which keys exist.
---@param task episodes.task
---@param key string
---@return table step of a transaction
local function change_of(task, key)
  local state = task.state
  if state.uses.deletions and state.is_present[key] and not task.dice:one_in(4) then
    state.is_present[key] = false
    return { "delete", key }
  end

  local options = {}
  if state.uses.leases and task.dice:one_in(3) then options.lease = state.lease end
  state.is_present[key] = true
  return { "put", key, unique_value(), options }
end

---@param task episodes.task
---@param m faultline.member
local function write(task, m)
  local state, dice = task.state, task.dice
  local keys, cli = dice:shuffle(KEYS), state.clients[m]
  local step = change_of(task, keys[1])
  local revision
  if state.uses.transactions and dice:one_in(2) then
    local range = { "range", FIRST_KEY, KEYS_END, {} }
    if state.uses.old_reads_in_transactions then range[4].rev = edge_revision(task) end
    local reply = cli:txn { success = dice:shuffle { step, change_of(task, keys[2]), range } }
    revision = reply and reply.revision
  else
    revision = cli[step[1]](cli, table.unpack(step, 2))
  end

  if revision and step[1] == "delete" and revision > state.latest then state.deleted = revision end
  note_revision(state, revision)
end

all.write = { weight = 2, is_request = true, run = write }

all.read = {
  is_request = true,
  run = function(task, m)
    local options = { serializable = task.dice:one_in(4) }
    if task.dice:one_in(3) then options.rev = edge_revision(task) end
    local reply = task.state.clients[m]:range(FIRST_KEY, KEYS_END, options)
    note_revision(task.state, reply and reply.revision)
  end,
}

-- The watch lasts until the next episode, unless a later watch replaces it. Delivering a change belongs to its steps.
all.watch = {
  is_request = true, use = "watches",
  run = function(task, m)
    local state, dice = task.state, task.dice
    if not state.uses.watches then return end
    if #state.watches >= WATCHES_MAX or state.watches[1] and dice:one_in(6) then
      table.remove(state.watches, dice:roll(#state.watches)):cancel()
    end

    local options = { ["end"] = KEYS_END, prev_kv = dice:one_in(2) }
    if not dice:one_in(4) then options.rev = edge_revision(task) end
    local watch = state.clients[m]:watch(FIRST_KEY, options)
    if not watch then return end
    table.insert(state.watches, watch)
    if state.uses.progress_requests then watch:progress() end
    if task.is_interrupted or dice:one_in(2) then write(task, m) end
  end,
}

all.flood = {
  is_request = true, use = "floods",
  run = function(task, m)
    if task.state.has_flooded or not task.state.uses.floods then return end -- One in an episode fills every queue.
    task.state.has_flooded = true

    local pending = FLOOD_WRITES
    for _ = 1, FLOOD_WRITES do
      local writer = task:helper()
      spawn(function()
        write(writer, m)
        pending = pending - 1
      end)
    end
    task.poll(1*min, function() return pending == 0 end)
  end,
}

all.compact = {
  weight = 3, prepares = true,
  run = function(task, m)
    local state = task.state
    if state.latest <= state.compacted or task.dice:one_in(2) then write(task, m) end
    local revision = task.dice:choose { state.latest, state.latest, state.deleted, state.latest - 1 }
    if revision <= state.compacted then revision = state.latest end

    task:begin()
    state.compacted = math.max(state.compacted, revision)
    state.clients[m]:compact(revision)
  end,
}

-- The client does nothing, so the steps are those of the server's periodic work.
all.idle = { is_background = true, run = function(task) task:sleep(600*ms) end }

-- --- leases ---

---@param task episodes.task
---@param m faultline.member
---@param ttl integer
---@return faultline.lease|false lease that has a key
local function grant(task, m, ttl)
  local state, key = task.state, task.dice:choose(KEYS)
  local lease = state.clients[m]:grant(ttl)
  if not lease then return false end

  state.lease, state.is_present[key] = lease, true
  note_revision(state, state.clients[m]:put(key, unique_value(), { lease = lease }))
  return lease
end

-- Another client learns the id, perhaps through another member.
all.lease = {
  run = function(task, m)
    local state, dice = task.state, task.dice
    local lease = grant(task, m, dice:choose { 2, 3600 })
    if not lease then return end

    local known = state.clients[dice:choose { m, dice:choose(state.members) }]:lease(lease.id)
    for _, call in ipairs(dice:shuffle { "keepalive", "ttl", "revoke" }) do
      if not dice:one_in(3) then known[call](known) end
    end
  end,
}

---@param task episodes.task
---@param m faultline.member
---@param id integer
local function renew(task, m, id)
  local lease = task.state.clients[m]:lease(id)
  lease:keepalive()
  lease:ttl { keys = true }
end

all.renew = {
  prepares = true,
  run = function(task, m)
    local lease = task.state.lease or grant(task, m, 2)
    task:begin()
    if lease then renew(task, m, lease.id) end
  end,
}

-- The holder of a short lease renews it until the next episode. Each member is used, as by a client that fails over.
all.keep_alive = {
  prepares = true,
  run = function(task, m)
    local state = task.state
    local lease = not state.sessions[1] and grant(task, m, math.ceil(4 * E))
    task:begin()
    if not lease then return end

    for _, member in ipairs(state.members) do
      local session = state.clients[member]:lease(lease.id)
      table.insert(state.sessions, session)
      session:auto(true)
    end
    task:sleep(2 * E)
  end,
}

-- The holder of a short lease renews it around its end.
all.expire = {
  prepares = true,
  run = function(task, m)
    local ttl = math.ceil(2 * E)
    local lease = grant(task, m, ttl)
    task:begin()
    task:sleep(ttl + task.dice:between(-0.5, 1))
    if lease then renew(task, m, lease.id) end
    task:sleep(600*ms) -- etcd looks for expired leases twice a second.
  end,
}

-- The holder of a lease that has reached the age for a checkpoint renews it, between that age and its end.
all.checkpoint = {
  needs = "old leases", prepares = true,
  run = function(task, m)
    local state = task.state
    local old
    repeat old = table.remove(state.old_leases, 1) until not old or old.granted_at + CHECKPOINT_AGE > now()
    if not old then return all.renew.run(task, m) end

    state.lease = old.lease
    task:sleep(old.granted_at + CHECKPOINT_AGE - now())
    task:begin()
    task:sleep(task.dice:between(0, old.ttl - CHECKPOINT_AGE))
    renew(task, m, old.lease.id)
  end,
}

-- --- accounts ---

---@type fun(root: faultline.client, dice: episodes.dice)[]
local ACCOUNT_CHANGES = {
  function(root, dice) root:grant_permission(ROLE, dice:choose { "read", "write", "readwrite" }, dice:choose(KEYS)) end,
  function(root, dice) root:revoke_permission(ROLE, dice:choose(KEYS)) end,
  function(root) root:revoke_role(USER, ROLE) end,
  function(root) root:set_password(USER, PASSWORD) end,
  function(root) root:remove_role(ROLE) end,
  function(root) root:remove_user(USER) end,
}

---@param root faultline.client
---@param key string
local function create_account(root, key)
  root:add_user(USER, PASSWORD)
  root:add_role(ROLE)
  root:grant_role(USER, ROLE)
  root:grant_permission(ROLE, "readwrite", key)
end

-- An administrator brings back what an earlier change has removed, or makes one change.
all.authorize = {
  needs = "accounts",
  run = function(task, m)
    local state, dice = task.state, task.dice
    if not state.has_account or dice:one_in(3) then
      state.has_account = true
      create_account(state.clients[m], dice:choose(KEYS))
    end
    dice:choose(ACCOUNT_CHANGES)(state.clients[m], dice)
  end,
}

-- A user works with the keys. The client logs in whenever its token is missing or refused.
all.authenticate = {
  needs = "accounts", prepares = true,
  run = function(task, m)
    local state, dice = task.state, task.dice
    if not state.has_account then
      state.has_account = true
      create_account(state.clients[m], dice:choose(KEYS))
    end
    if not state.users[m] or state.user_count < 8 and dice:one_in(2) then
      state.user_count = state.user_count + 1
      state.users[m] = task.c:client {
        endpoints = m, user = USER, password = PASSWORD, timeout = 2*s, reconnect = 100*ms,
      }
    end

    task:begin()
    local user = state.users[m]
    for _, key in ipairs(dice:shuffle(KEYS)) do
      user:get(key, { serializable = dice:one_in(3) })
      if dice:one_in(2) then note_revision(state, user:put(key, unique_value())) end
    end
  end,
}

local requests = { all = all, FIRST_KEY = FIRST_KEY, KEYS_END = KEYS_END }

-- Grants leases whose checkpoints fall due one after the other, and waits until just before the first.
---@param state episodes.state
function requests.age_leases(state)
  local LEASE_COUNT, SPACING, LEAD_TIME = 40, 1*s, 3*s
  local cli, began = state.clients[state.members[1]], now()
  for i = 1, LEASE_COUNT do
    local ttl, sent_at = CHECKPOINT_AGE + 1 + i % 3, now()
    local lease = cli:grant(ttl)
    if lease then table.insert(state.old_leases, { lease = lease, ttl = ttl, granted_at = sent_at }) end
    sleep(SPACING)
  end
  sleep(math.max(0, began + CHECKPOINT_AGE - LEAD_TIME - now()))
end

return requests
