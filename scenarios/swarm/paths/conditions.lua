-- What else may go on while a path changes the state, and while the member's state is used. Each begins at such a
-- moment, and ends by itself.

local kit = require "toolkit"
local state = require "paths.state"
local traffic = require "etcd.traffic"

local EXPIRING_TTL = 2*s

---@class swarm.path_condition
---@field state string
---@field begin fun(on: swarm.path_state, confirm: fun()) calls `confirm` once the server has shown the state

---@type table<string, swarm.path_condition>
local all = {}

all.load = {
  state = "clients worked through every member during a path",
  begin = function(on, confirm)
    if on.traffic then on.traffic.is_over = true end
    spawn(traffic.during, on.c, function(clients)
      on.traffic = clients
      sleep(E)
      if clients:client_of(on.via):get("procedure") then confirm() end
      sleep(8*s)
    end)
  end,
}

all.late_apply = {
  state = "an operator's requests met a leader that applied late",
  begin = function(on, confirm)
    local leader = on:leader()
    if not state.IS_ETCD then
      local fault = on.c:inject("slow", { on = leader, factor = 5000, stage = "apply" })
      local trigger = at("after:apply", { member = leader, nth = 1 }, confirm)
      return spawn(function()
        sleep(4 * E)
        trigger:cancel()
        if fault then fault:undo() end
      end)
    end

    local point = "before:func etcdserver.(*EtcdServer).applyEntries"
    local trigger = at(point, { member = leader, hold = choose { E / 20, E / 4 } }, confirm)
    spawn(function()
      sleep(6 * E)
      trigger:cancel()
    end)
  end,
}

-- A leader drops all proposals while it waits for the target of a transfer. A lease falls due meanwhile, so the
-- leader's own proposal is among them.
all.dropped_proposals = {
  state = "a lease fell due while its leader dropped proposals",
  begin = function(on, confirm)
    local leader = on:leader()
    local target, cli = on.absentee or kit.others(on.voters, leader)[1], on:reach(leader)
    local ttl = math.max(EXPIRING_TTL, math.ceil(1.5 * E))
    local lease = target and on.data.leases and cli:grant(ttl)
    if not lease then return end
    local due = now() + ttl
    table.insert(on.data.leases.short, lease)
    cli:put("leased-expiring", unique_value(), { lease = lease })

    local function stall()
      sleep(math.max(0, due - E / 4 - now()))
      local cut = not on.absentee and on.c:inject("cut", { on = leader, to = target })
      spawn(function() on:transfer(leader, target) end)
      sleep(E / 2)
      local revision, err = cli:delete("absent")
      if not revision and err.code == "raft proposal dropped" then confirm() end
      sleep(E)
      if cut then cut:undo() end
    end
    -- etcd refuses a new member once one has been away for 5 s, so an absence cannot wait for this.
    if on.absentee then spawn(stall) else stall() end
  end,
}

return all
