-- Brings the cluster back to its initial members after an episode, and asks a member for the state that it must have.

local administration = require "etcd.administration"
local kit = require "toolkit"
local operations = require "etcd.episodes.operations"
local requests = require "etcd.episodes.requests"

local PATIENCE = 60*s
local SHORT_OUTAGE = 20*s

local recovery = {}

-- A new member exits if the peer that it asks has not applied its addition yet.
---@param state episodes.state
local function revive(state)
  for _, m in ipairs(state.c:members { removed = true }) do
    if not m.alive and m.exit and m.exit ~= "removed" then
      m:restart()
      state.connected_at = now()

      -- After a long power loss, TCP's backoff would keep the client on its dead connection for minutes.
      local was_long = now() - (state.killed_at or now()) > SHORT_OUTAGE
      if was_long and state.clients[m] then state.clients[m]:disconnect() end
    end
  end
end

-- A change whose outcome was unknown can no longer take effect after a later write.
---@param state episodes.state
---@return table<string, table> listed by member id
local function settled_members(state)
  local entries
  eventually(function()
    revive(state)
    local cli = state.clients[state.c:leader()] or state.clients[state.members[1]]
    local has_written, err = cli:delete("absent")
    expect(has_written or err.code ~= "corrupt cluster", "healthy members raise no alarm")
    entries = has_written and cli:members()
    return entries
  end, { within = PATIENCE, every = E })

  local listed = {}
  for _, entry in ipairs(entries) do listed[entry.id] = entry end
  return listed
end

---@param state episodes.state
local function restore_members(state)
  local c, listed = state.c, settled_members(state)
  for _, m in ipairs(c:members { removed = true }) do
    if not state.clients[m] and listed[m.member_id] then
      administration.remove(c, m)
      sleep(2*s)
      if m.alive then m:crash() end -- A member that is still starting cannot learn of its removal.
    end
  end

  for _, m in ipairs(state.members) do
    if not listed[m.member_id] then
      kit.wipe { m }
      sleep(math.max(0, state.connected_at + 6*s - now()))
      administration.add(c, { on = m })
      state.connected_at = now()
    end
  end
end

---@param state episodes.state
function recovery.run(state)
  operations.await_all(state)
  if state.has_changed_members then restore_members(state) end
  revive(state)
  state.c:await_healthy { within = PATIENCE }

  if state.has_raised_alarm then
    eventually(function() return state.clients[state.c:await_leader()]:disarm() end, { within = PATIENCE, every = E })
  end
  state.has_flooded, state.has_changed_members, state.has_raised_alarm = false, false, false
end

-- The checkers know what the answers must be. Damage to a member's files shows only after a restart, and its leases
-- only while it leads.
---@param state episodes.state
---@param m faultline.member
---@param dice episodes.dice
function recovery.verify(state, m, dice)
  if dice:one_in(3) then
    operations.run(state, "restart", m, dice)
    recovery.run(state)
  end
  if dice:one_in(4) and state.c:leader() ~= m then state.c:move_leader(m) end

  for _, member in ipairs(state.members) do state.clients[member]:range(requests.FIRST_KEY, requests.KEYS_END) end
  local cli = state.clients[m]
  if state.compacted > 0 then cli:range(requests.FIRST_KEY, requests.KEYS_END, { rev = state.compacted }) end
  if state.lease then cli:lease(state.lease.id):ttl { keys = true } end
  if state.has_account then operations.run(state, "authenticate", m, dice) end
end

return recovery
