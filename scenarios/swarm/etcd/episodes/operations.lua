-- All operations. Any of them can be the one that an episode interrupts, or one that runs meanwhile. An operation says
-- only what a client, an operator or a machine does to one member, and names nothing inside the server.

local choices = require "choices"
local maintenance = require "etcd.episodes.maintenance"
local requests = require "etcd.episodes.requests"
local Task = require "etcd.episodes.task"

---@class episodes.operation
---@field run fun(task: episodes.task, m: faultline.member)
---@field needs? "peers"|"snapshots"|"gateway"|"accounts"|"old leases"
---@field use? string it does nothing in a seed that lacks this part of the API
---@field role? "leader"|"follower" of its member at the start; default: any
---@field prepares? boolean it calls task:begin() itself
---@field is_request? boolean its steps are the ordinary work that the other operations' rehearsals leave out
---@field is_background? boolean likewise, and those of requests leave them out too
---@field changes_members? boolean
---@field ends_process? boolean its steps end with the member's process
---@field weight? integer how many boots of a round rehearse it, if it has many steps; default: 1
---@field is_costly? boolean it starts a process, or waits for an election

---What the operations of a run share. The revisions and keys are what the clients believe.
---@class episodes.state
---@field c faultline.cluster
---@field swarm swarm.state
---@field members faultline.member[] the voters between episodes
---@field clients table<faultline.member, faultline.client> each uses only that member
---@field users table<faultline.member, faultline.client> likewise, without root's permissions
---@field user_count integer
---@field uses table<string, boolean> the parts of the API that this seed's clients use
---@field latest integer
---@field compacted integer
---@field deleted integer the revision of the latest deletion
---@field is_present table<string, boolean>
---@field watches faultline.watch[]
---@field killed_at? number the last interruption by a crash or power loss
---@field sessions faultline.lease[] those that their clients keep alive
---@field lease? faultline.lease the latest one
---@field old_leases { lease: faultline.lease, ttl: integer, granted_at: number }[] by age
---@field tasks episodes.task[] of this episode
---@field interruption_count integer holds and kills so far
---@field addition_count integer of members on new machines
---@field connected_at number when a member last came back
---@field disk_used_at number by any member
---@field is_restarting table<faultline.member, boolean>
---@field has_gateway boolean
---@field has_account? boolean
---@field has_flooded? boolean in this episode, like the next two
---@field has_changed_members? boolean
---@field has_raised_alarm? boolean

local operations = { all = {} }
operations.DISK_POINTS = { "after:syscall fdatasync", "after:syscall fsync", "after:syscall renameat" }

for _, module in ipairs { requests, maintenance } do
  for name, operation in pairs(module.all) do operations.all[name] = operation end
end
operations.NAMES = choices.keys(operations.all)

---@param swarm swarm.state
---@param members faultline.member[]
---@param has_gateway boolean
---@return episodes.state
function operations.new_state(swarm, members, has_gateway)
  local clients = {}
  for _, m in ipairs(members) do clients[m] = swarm.c:client { endpoints = m, timeout = 2*s, reconnect = 100*ms } end
  return {
    c = swarm.c, swarm = swarm, members = members, clients = clients, users = {}, user_count = 0,
    uses = { watches = true, deletions = true, floods = true },
    latest = 1, compacted = 0, deleted = 1, is_present = {}, watches = {}, sessions = {}, old_leases = {},
    tasks = {}, interruption_count = 0, connected_at = 0, disk_used_at = 0, is_restarting = {},
    addition_count = 0, has_gateway = has_gateway,
  }
end

---@param state episodes.state
function operations.watch_disks(state)
  for _, point in ipairs(operations.DISK_POINTS) do at(point, function() state.disk_used_at = now() end) end
end

---@param state episodes.state
function operations.close_streams(state)
  for _, watch in ipairs(state.watches) do watch:cancel() end
  for _, lease in ipairs(state.sessions) do lease:auto(false) end
  state.watches, state.sessions = {}, {}
end

---@param state episodes.state
---@param name string
---@return boolean
function operations.applies(state, name)
  local cluster, has_peers = state.swarm.world.cluster, #state.members >= 3
  local offered = {
    ["peers"] = has_peers, ["snapshots"] = has_peers and cluster.snapshot_entries <= 20,
    ["gateway"] = state.has_gateway, ["accounts"] = cluster.auth, ["old leases"] = cluster.lease_checkpoint,
  }
  local needs = operations.all[name].needs
  return not needs or offered[needs] == true
end

---@param state episodes.state
---@param name string
---@return boolean
function operations.is_used(state, name)
  local use = operations.all[name].use
  return not use or state.uses[use]
end

---@param task episodes.task
---@param m faultline.member
local function perform(task, m)
  local operation = operations.all[task.name]
  if not operation.prepares then task:begin() end
  operation.run(task, m)
  task.is_done = true
end

---@param state episodes.state
---@param name string
---@param m faultline.member
---@param dice episodes.dice
---@param on_begin? fun() is called when the operation's own steps start
function operations.run(state, name, m, dice, on_begin) perform(Task.new(state, name, dice:split(), on_begin), m) end

-- The same in the background.
---@param state episodes.state
---@param name string
---@param m faultline.member
---@param dice episodes.dice
---@param on_begin? fun()
---@return episodes.task
function operations.start(state, name, m, dice, on_begin)
  local task = Task.new(state, name, dice:split(), on_begin)
  table.insert(state.tasks, task)
  spawn(perform, task, m)
  return task
end

---@param state episodes.state
function operations.await_all(state)
  for _, task in ipairs(state.tasks) do
    Task.poll(3*min, function() return task.is_done end)
  end
  state.tasks = {}
end

return operations
