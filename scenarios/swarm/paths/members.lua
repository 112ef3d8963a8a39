-- The kind `members` of kinds.lua. A learner that never starts changes the configuration, and costs no process. If the
-- run owns its cluster, real members also join and leave, and one is removed without ever learning of it.

local administration = require "etcd.administration"
local api = require "etcd.api"
local configurations = require "etcd.configurations"
local kit = require "toolkit"
local state = require "paths.state"

local refuses = api.refuses
local SETTLING_TIME = 6*s -- etcd refuses a change until its peers have been connected for 5 s.

local members = {}

---@type fun(host: string): string
local function url(host) return ("http://%s:2380"):format(host) end

---@type fun(on: swarm.path_state, path: string, body: table): table|false, table?
local function post(on, path, body) return api.post(on.swarm, on.via, "cluster/member/" .. path, body) end

-- --- valid changes ---

-- Undoes an addition of unknown outcome. The deletion comes after it in the log.
---@param on swarm.path_state
---@param added? faultline.member
local function withdraw_learner(on, added)
  on:must("a deletion", on.root, "delete", "absent")
  for _, listed in ipairs(on:must("a request for its members", on.root, "members")) do
    if listed.learner and on.has_gateway then
      on:must_post("a removal", "cluster/member/remove", { ID = api.id { member_id = listed.id } })
    elseif listed.learner and added then
      on:must("a removal", on.c, "remove_member", added)
    end
  end
end

---@param on swarm.path_state
---@param options faultline.add_member_options
---@return faultline.member? # running; nil if etcd refuses it because of the absentee
function members.add(on, options)
  local function add()
    spawn(function() -- The machine exists once the call waits.
      configurations.follow(on.c)
      if on.absentee then on.c:isolate(on.absentee) end
    end)
    return on.c:add_member(options)
  end

  options.within = 2 * state.PATIENCE
  local m, err
  if on.absentee then m, err = add() else m = on:insist("an addition", add) end
  if m == false then return withdraw_learner(on, err.member) end
  expect(m, "etcd accepts an addition")
  administration.keep_starting(m)
  return m
end

---@param on swarm.path_state
---@param m faultline.member a learner
function members.promote(on, m)
  local function try_promotion()
    if not on.has_gateway then return on.c:promote(m) end

    local via = on.via
    if on.swarm.world.cluster.auth and has_known_bug("#20874") then via = on:leader() end
    local reply, err = api.post(on.swarm, via, "cluster/member/promote", { ID = api.id(m) })
    if reply then return true end
    for _, listed in ipairs(on.root:members() or {}) do -- An attempt may have taken effect late.
      if listed.id == m.member_id and not listed.learner then return true end
    end
    return false, err
  end
  local deadline = now() + state.PATIENCE + 30 * E
  local is_promoted, err = try_promotion()
  while not is_promoted do
    local text = "a healthy cluster accepts a valid promotion"
    if now() >= deadline then -- Reading the learner's index also asks the diagnosis why it lags.
      text = ("%s: found %q, and the learner at entry %d"):format(text, err.code, m.applied)
    end
    expect(now() < deadline, text)
    sleep(E / 2)
    is_promoted, err = try_promotion()
  end

  local cli = on:new_client(m) -- The member learns of its promotion a moment later.
  eventually(function() return cli:get("alarm") ~= false end, { within = state.PATIENCE + 30 * E, every = E / 10 })
  on.clients[m] = cli
  table.insert(on.voters, m)
end

---@param on swarm.path_state
---@param m faultline.member a voter
function members.remove(on, m)
  on.voters = kit.others(on.voters, m)
  on:choose_operator()
  if on.has_gateway then
    on:must_post("a removal", "cluster/member/remove", { ID = api.id(m) })
  else
    on:must("a removal", on.c, "remove_member", m)
  end
  if on.keeper == m then on.keeper = nil end
end

---@param on swarm.path_state
---@param own table
function members.remove_absent(on, own)
  if own.absent then on:must_post("a removal", "cluster/member/remove", { ID = own.absent.id }) end
  own.absent = nil
end

-- etcd refuses the learner if a voter is away, or if the cluster has one already.
---@param on swarm.path_state
---@param own table
local function maybe_add_absent(on, own)
  own.absent_count = own.absent_count + 1
  local address = url(("absent%d"):format(own.absent_count % 2 + 1))
  if not post(on, "add", { peerURLs = { address }, isLearner = true }) then
    on:must("a deletion", on.root, "delete", "absent") -- A request of unknown outcome is decided before this one.
  end

  for _, listed in ipairs(on:must("a request for its members", on.root, "members")) do
    if listed.url == address then own.absent = { url = address, id = api.id { member_id = listed.id } } end
  end
end

-- The member gets another spelling of its address.
---@param on swarm.path_state
---@param own table
---@param m faultline.member
local function update(on, own, m)
  if not on.has_gateway then return on:must("an update", on.c, "update_member", m) end

  own.urls[m] = url(own.urls[m] == url(m.name:upper()) and m.name or m.name:upper())
  on:must_post("an update", "cluster/member/update", { ID = api.id(m), peerURLs = { own.urls[m] } })
end

-- Voters leave until three remain.
---@param on swarm.path_state
---@param newest faultline.member it stays
local function shrink(on, newest)
  while #on.voters > 3 do
    local candidates = kit.others(on.voters, newest, on.m, on.heir)
    local leaver = kit.has(candidates, on.keeper) and on.keeper or candidates[1]
    if leaver == on:leader() then on:lead(newest) end
    members.remove(on, leaver)
  end
end

-- --- invalid changes ---

---@param on swarm.path_state
---@param own table
local function try_invalid_changes(on, own)
  if not on.has_gateway then return end
  local taken = { own.absent and own.absent.url or own.urls[on.via] or url(on.via.name) }
  local other = kit.others(on.voters, on.via)[1]

  refuses("a peer URL that is in use", post(on, "add", { peerURLs = taken, isLearner = not own.absent }))
  if other then refuses("a peer URL that is in use", post(on, "update", { ID = api.id(other), peerURLs = taken })) end
  refuses("the promotion of a voter", post(on, "promote", { ID = api.id(on.via) }))
  refuses("the removal of a stranger", post(on, "remove", { ID = "1" }))
  if own.ghost_id then refuses("a second removal", post(on, "remove", { ID = own.ghost_id })) end
  if (own.absent or own.learner) and not api.has_flag(on.c, "max-learners") then
    refuses("a second learner", post(on, "add", { peerURLs = { url "absent3" }, isLearner = true }))
  end
end

---@param on swarm.path_state
---@param own table
local function try_absent_learner(on, own)
  if not own.absent then return end
  local id = own.absent.id
  refuses("the promotion of a learner that is behind", post(on, "promote", { ID = id }))
  refuses("a transfer to a learner", api.post(on.swarm, on.via, "maintenance/transfer-leadership", { targetID = id }))
  members.remove_absent(on, own)
  refuses("a second removal", post(on, "remove", { ID = id }))
end

---@param on swarm.path_state
local function try_bare_quorum(on)
  local others = kit.others(on.voters, on.via)
  if #others == 0 or #others % 2 == 1 or on.lacks_voters or api.has_flag(on.c, "strict-reconfig-check") then return end

  local spare = { table.unpack(others, 1, #others // 2) }
  for _, m in ipairs(spare) do m:crash() end
  sleep(E)
  refuses("a removal that breaks the quorum", post(on, "remove", { ID = api.id(others[#others]) }))
  refuses("an addition that breaks the quorum", post(on, "add", { peerURLs = { url "absent3" } }))
  on:must("a write with a bare quorum", on.root, "put", "quorum", unique_value())
  for _, m in ipairs(spare) do m:restart() end
  on:forget_clients(spare)
end

-- --- the steps ---

---@param on swarm.path_state
---@param own table
function members.look(on, own)
  if not state.HAS_REVISIONS then return end
  local found, expected = {}, {}
  for i, listed in ipairs(on:must("a request for its members", on.own, "members")) do
    found[i] = ("%s %s"):format(on.has_gateway and listed.url or listed.id, listed.learner and "learner" or "voter")
  end
  if not on.owns_cluster then return end

  for i, m in ipairs(on.voters) do
    expected[i] = ("%s voter"):format(on.has_gateway and (own.urls[m] or url(m.name)) or m.member_id)
  end
  if own.absent then table.insert(expected, own.absent.url .. " learner") end
  table.sort(found)
  table.sort(expected)
  found, expected = table.concat(found, ", "), table.concat(expected, ", ")
  expect(found == expected, "a member lists the acknowledged changes")
end

---@param on swarm.path_state
---@return any
function members.applies(on) return on.has_gateway or on.owns_cluster and offers("change") end

---@param on swarm.path_state
---@param own table
function members.make(on, own)
  own.urls, own.absent_count = {}, 0
  if not state.HAS_REVISIONS then return end
  if not on.owns_cluster then return random(2) == 1 and maybe_add_absent(on, own) end

  if #on.voters > 3 then
    own.ghost = on.voters[#on.voters]
    own.ghost_id = api.id(own.ghost)
    own.ghost:crash()
    members.remove(on, own.ghost)
  end

  own.learner = members.add(on, { learner = true })
  configurations.check(on.c)
  sleep(SETTLING_TIME)
  try_invalid_changes(on, own)
  own.learner:power_off()
  own.learner:restart()
end

---@param on swarm.path_state
---@param own table
function members.change(on, own)
  if not state.HAS_REVISIONS then -- A server may refuse a change while a voter is silent.
    own.added, own.error = on.c:add_member { within = 10 * E }
    return
  end

  local newest = own.learner
  own.learner = nil
  members.remove_absent(on, own)
  if newest then members.promote(on, newest) end
  local newcomer = on.grows and members.add(on, { learner = true })
  if newcomer then
    newest = newcomer
    members.promote(on, newcomer)
  elseif on.has_gateway then
    maybe_add_absent(on, own)
  end

  if on.owns_cluster then update(on, own, newest or choose(on.voters)) end
  try_invalid_changes(on, own)
  if newest then shrink(on, newest) end
  if newcomer then on:lead(newcomer) end
end

-- The removed member reaches only the member under test, which must turn it away.
---@param on swarm.path_state
---@param own table
function members.use(on, own)
  own.used_at = now()
  if not own.ghost or own.is_ghost_lost then return end

  local others = kit.others(on.voters, on.m)
  local partition = others[1] and on.c:inject("partition", { on = own.ghost, to = others })
  own.ghost:restart { initial_corrupt_check = false }
  local has_left = kit.await(on.is_calm and 5*s or state.PATIENCE, function() return not own.ghost.alive end)
  expect(has_left, "a member turns away a removed member")
  if partition then partition:undo() end
end

---@param on swarm.path_state
---@param own table
function members.outlast(on, own)
  if not on.has_gateway then return members.look(on, own) end

  sleep(math.max(0, own.used_at + SETTLING_TIME - now()))
  try_absent_learner(on, own)
  maybe_add_absent(on, own)
  try_invalid_changes(on, own)
  try_bare_quorum(on)
  if not on.owns_cluster then
    sleep(SETTLING_TIME)
    return try_absent_learner(on, own) -- It would take the only place for a learner.
  end

  members.look(on, own)
  local version = system_name():match "%d+%.%d+"
  local reply = on.c:http("GET", on.c:endpoints { on.m } .. "/version")
  if reply and version and not declare_param("upgrade", {}) then
    expect(reply.json.etcdcluster == version .. ".0", "a member knows the cluster's version")
  end
end

return members
