-- The part of the default fuzz campaign that changes the membership of a server with a Lua driver. Random faults rarely
-- meet such a change, so each seed takes one scripted case.

if offers("revisions") or offers("native") or not (offers("registers") and offers("change")) then return end

local audits = require "audits"
local cases = require "programs.membership_cases"
local compaction_requests = require "programs.compaction_requests"
local faults = require "faults"
local leases = require "workloads.leases"
local roster = require "programs.roster"

local SEED_COUNT = 21

local world = {
  cluster = { snapshot_entries = param("snapshot_entries", 50) },
  network = { latency = { 0.1*ms, 1*ms }, loss = 0, reorder = 0 },
}
local order = {
  "replace the dead", "two additions", "remove the leader", "grow and shrink", "a founder misses it",
  "the newcomer misses it", "two removals",
}
local chosen = declare_param("change", { values = order })
declare_param("compactions", {})
audits.declare()

scenario "swarm: membership of a server" {
  tags = { "swarm", ("first-pass:%d/%d"):format(#order, #order), "adapts-to-server",
    "former-scenario:swarm: server with a driver", "former-file:scenarios/swarm/drivers.lua" },
  seeds = SEED_COUNT, seeds_per_boot = SEED_COUNT, limit = 120*min,
  needs = { "replication", "failover" }, cluster = world.cluster, network = world.network,
  run = function(c)
    if #c < 3 then not_applicable("changes of membership need three members") end
    c:await_healthy { within = 60 * E }
    local on = roster.new(faults.begin(c, world))
    local release_leases = leases.accompany(c)
    on:serve(on.voters)
    c:end_boot()

    -- A server that cannot compact while it joins would otherwise end most runs before their change is complete.
    local includes_newcomers = choose_evenly("compactions of newcomers", { true, false, false, false })
    compaction_requests.accompany(true, function() return includes_newcomers and c:members() or on.voters end)

    local name = param("change", chosen or choose_in_turn(order))
    note("membership: " .. name)
    cases[name](on)
    on:heal()
    if on.is_stuck then return end

    release_leases()
    audits.run(c, "catch_up,serve")
  end,
}
