-- What clients see in each of the five failures. These scenarios measure; the checkers decide their verdicts.
-- `run --cluster` runs this file, with further rows for the described cluster.
local common, guarantees, topology = require "common", require "faultline.guarantees", require "topology"
local stalls = require "stalls"

local described = cluster_description()
local is_alone = described and topology.size == 1

local seeds = common.is_etcd and 5 or common.SEEDS
if described and not offers("processes") then
  seeds = 11
elseif described and (described.load or described.data) then
  seeds = 1 -- Each costs a real server up to minutes.
end

---Faults last 8 s, or eight election timeouts if those are longer.
local function outlast_election() sleep(math.max(8 * E, 8 * common.longest_election, topology.shortest_fault)) end

---On a described cluster, a failed machine stays down until every client has recovered or given up.
---@param outlast fun(c: faultline.cluster) the length of the fault otherwise
---@param c faultline.cluster
---@param rest? fun(duration: number)
local function stay_down(outlast, c, rest)
  local began = now()
  outlast(c)
  if described then topology.stay_down(began, topology.outage(), rest) end
end

---A liveness probe that needs a quorum kills after its threshold, and back-off follows its second kill.
---@param c faultline.cluster
local function outlast_probes(c)
  local began, threshold = now(), common.has_pods and select(2, c:compose()).threshold_time("liveness") or 0
  outlast_election()
  local rest = began + math.min(threshold * (threshold <= 60*s and 2.3 or 1), 900*s) - now()
  if rest > 0 then sleep(rest) end
end

---@class faultline.row_options
---@field fault fun(c: faultline.cluster, rest: fun(duration: number)?)
---@field title? string of the row, if its failure mode does not name the fault
---@field is_further? boolean the mode's other fault is the one that its id stands for in JSON
---@field prepare? fun(c: faultline.cluster)
---@field note? string
---@field needs_peers? boolean

---@type fun(mode: string, name: string, options: faultline.row_options)
local function measure(mode, name, options)
  if is_alone and options.needs_peers then return end
  scenario(name) {
    failure_mode = mode,
    tags = { "whole-server" },
    strict = mode == "none", -- That makes a mistake in the description's source an error.
    note = options.note,
    needs = common.needs(),
    seeds = seeds,
    cluster = common.cluster(),
    run = function(c)
      if options.title then record("row: " .. options.title, 1) end
      if options.is_further then record("is_further_fault", 1) end
      common.settle(c)
      if described and described.leader then topology.move_leader(c, described.leader) end
      if options.prepare then options.prepare(c) end
      c:measure_failure(function(rest) options.fault(c, rest) end)
    end,
  }
end

---@param victim faultline.member
local function crash_for_a_while(victim)
  victim:crash()
  outlast_election()
  victim:restart()
end

local has_power_loss = offers("power_loss")

---For a server whose state is in memory.
---@param victims faultline.member[]
local function pause_for_a_while(victims)
  for _, m in ipairs(victims) do m:pause() end
  outlast_election()
  for _, m in ipairs(victims) do m:resume() end
end

---@type fun(c: faultline.cluster, victim: faultline.member)
local function cut_off_for_a_while(c, victim)
  c:isolate(victim)
  outlast_probes(c)
  c:heal()
end

---If the server shows no leader, each member fails in turn.
local function measure_each_member()
  for id = 1, (deployment() or {}).members or described and topology.size or default_members() do
    local title = ("m%d %s"):format(id, offers("crash") and "crashes" or "is paused")
    measure("member", title .. " for a while", {
      title = title,
      fault = function(c)
        if offers("crash") then crash_for_a_while(c[id]) else pause_for_a_while { c[id] } end
      end,
    })
    measure("partition", ("m%d is cut off for a while"):format(id), {
      title = ("m%d is cut off"):format(id), needs_peers = true,
      fault = function(c) cut_off_for_a_while(c, c[id]) end,
    })
  end
end

local function measure_pauses()
  measure("follower", "a follower is paused for a while", {
    title = "A follower is paused", needs_peers = true,
    fault = function(c) pause_for_a_while { (choose(c:followers())) } end,
  })
  measure("leader", "the leader is paused for a while", {
    title = "The leader is paused",
    fault = function(c) pause_for_a_while { c:await_leader() } end,
  })
end

local function measure_deaths()
  measure("follower", "a follower crashes, and restarts later", {
    title = "A follower crashes", needs_peers = true,
    fault = function(c) crash_for_a_while((choose(c:followers()))) end,
  })

  if has_power_loss then
    measure("follower", "a follower's machine dies", {
      title = "A follower loses power", needs_peers = true, is_further = not described,
      fault = function(c, rest)
        local follower = choose(c:followers())
        follower:power_off()
        stay_down(outlast_election, c, rest)
        follower:restart()
      end,
    })
  end

  measure("leader", has_power_loss and "the leader loses power for a while" or "the leader crashes for a while", {
    title = has_power_loss and "The leader loses power" or "The leader crashes",
    note = guarantees.causes.leader,
    fault = function(c, rest)
      local leader = c:await_leader()
      common.power_off(leader)
      stay_down(outlast_election, c, rest)
      leader:restart()
    end,
  })

  if has_power_loss then
    measure("leader", "the leader crashes, and restarts later", {
      title = "The leader crashes", is_further = true,
      fault = function(c) crash_for_a_while(c:await_leader()) end,
    })
  end
end

if not offers("leader") then
  measure_each_member()
elseif offers("crash") then
  measure_deaths()
else
  measure_pauses()
end

if offers("crash") then
  measure("majority", "most members fail, and restart later", {
    title = has_power_loss and claim("several.at-once") and "A majority loses power" or "A majority crashes",
    note = guarantees.causes.majority,
    fault = function(c, rest)
      local failed = topology.majority(c)
      for _, m in ipairs(failed) do common.interrupt(m) end
      stay_down(outlast_probes, c, rest)
      common.restart(failed)
    end,
  })
else
  measure("majority", "most members are paused for a while", {
    title = "A majority is paused",
    fault = function(c) pause_for_a_while(topology.majority(c)) end,
  })
end

if offers("leader") then
  measure("partition", "the leader is cut off for a while", {
    title = "The leader is cut off", note = guarantees.causes.partition, needs_peers = true,
    fault = function(c) cut_off_for_a_while(c, c:await_leader()) end,
  })
end

---Every write waits for the leader, and any site can win an election. The present leader's site comes last.
---@param c faultline.cluster
local function measure_each_leader(c)
  if described.leader or #topology.places < 2 then return end
  local first, places = c:await_leader(), {}
  for _, place in ipairs(topology.places) do
    table.insert(places, topology.is_at(first, place) and #places + 1 or 1, place)
  end

  local given = described.load or {}
  for _, place in ipairs(places) do
    if topology.move_leader(c, place) then
      -- Like the probes of c:measure_failure, these clients are beside their own members, unless they have a site.
      local load = c:load { mix = { put = 1 }, clients = #c, rate = given.rate or 20, pinned = not given.site }
      sleep(4*s)
      load:stop()
      if load.p50 and c:leader() and topology.is_at(c:leader(), place) then
        record("latency with the leader at " .. place, load.p50)
        record("write_latency", load.p99)
      end
    end
  end
end

if described then
  measure("none", "no fault", { prepare = measure_each_leader, fault = function() sleep(20*s) end })

  scenario "no fault, but the disks' rare stalls" {
    tags = { "election-rate" }, -- The objectives for needless elections bind this scenario.
    needs = { "revisions" },
    seeds = 1,
    cluster = common.cluster(),
    run = function(c)
      common.settle(c)
      local rate = stalls.measure(c, { disk = described.disk or {}, leader = described.leader, with_interval = true,
                                       trials = offers("processes") and 20 or 200 })
      if not rate then error("the cluster has no stable leader, so its needless elections cannot be estimated", 0) end
      stalls.record(rate)
    end,
  }
end

for _, site in ipairs(topology.sites) do
  measure("site", ("site %s is lost"):format(site), {
    fault = function(c, rest)
      local lost = topology.members_in(c, site)
      record("quorum_lost", topology.takes_quorum(c, lost) and 1 or 0)
      topology.lose_power(lost, topology.outage(), rest)
    end,
    -- The site of the leader is the worst one to lose, and a few seeds might never choose it.
    prepare = function(c)
      if not described.leader then topology.move_leader(c, site) end
    end,
  })
end

local has_driver = offers("processes") and not (common.is_etcd or deployment())
local size = described and topology.size or default_members()

if (described or has_driver and offers("change")) and size >= common.FAULT_TOLERANT then
  measure("replacement", "a follower loses its disk, and is replaced", {
    title = not described and "A dead member is replaced" or nil,
    prepare = function() sleep(5*s) end, -- Until then, etcd refuses to change its membership.
    fault = function(c)
      local follower = choose(c:followers())
      common.wipe { follower }
      local fresh, err = c:replace_member(follower)
      expect(fresh, err)
      local client = c:client { endpoints = fresh, reconnect = 1*s }
      eventually(function() return client:get("k") ~= false end, { within = 1*hour, every = 100*ms })
    end,
  })
end

if is_alone then return end

local can_bootstrap = not deployment() and (common.is_etcd or offers("bootstrap"))

scenario "one member starts long before the others" {
  failure_mode = "bootstrap",
  tags = { "whole-server" },
  needs = common.needs(),
  seeds = seeds,
  -- A Compose file has already booted, so the scenario wipes it. That first cluster's terms and data are lost.
  tolerance = deployment() and not common.has_pods and "lossy" or nil,
  cluster = common.cluster { start = (can_bootstrap or common.has_pods) and "none" or nil },
  run = function(c)
    record("row: Bootstrap: late start", 1)
    -- A Compose file has booted by now, so it starts again on empty volumes.
    if deployment() and not common.has_pods then common.wipe(c:members()) end
    c:measure_failure(function()
      if can_bootstrap then
        c:bootstrap { only = { c[1] } }
      elseif deployment() then
        c[1]:restart()
      else -- No program has run yet. m1 stays, since such a driver may found the cluster only in its first start.
        for i = 2, #c do c[i]:crash() end
      end
      outlast_election()
      for i = 2, #c do c:start(c[i]) end
    end)
  end,
}

if not (has_driver and can_bootstrap) then return end

scenario "a bootstrap fails, and is repeated after a wipe" {
  failure_mode = "bootstrap",
  tags = { "whole-server" },
  needs = common.needs(),
  seeds = seeds,
  cluster = common.cluster { start = "none" },
  run = function(c)
    record("row: Bootstrap: repeated", 1)
    record("is_further_fault", 1)
    c:measure_failure(function()
      c:bootstrap { only = { c[#c] } } -- m1 might found a cluster alone.
      outlast_election()
      common.wipe { c[#c] }
      c:bootstrap { token = "second" }
    end)
  end,
}
