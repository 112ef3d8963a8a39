-- SPDX-License-Identifier: Apache-2.0
-- Configurations and their changes, as seen inside a core.
local api, core = require "requests", require "core"

local FOUR, FIVE = { voters = { 1, 2, 3, 4 } }, { voters = { 1, 2, 3, 4, 5 } }
local LEARNER = { voters = core.ALL, learners = { 4 } }
local function change(verb, id, more) return { kind = "member_" .. verb, member = api.member(id, more) } end

for _, set in ipairs { "voters", "learners", "voters_outgoing", "learners_next" } do
  trips("configurations differ", function()
    core.led()
    local entry = core.reconfigure(FOUR, nil, { 1 })
    check.configuration(2, unless("they are equal", with(FOUR, { [set] = { 5 } }), FOUR))
    if unless "its configuration is unknown" then core.boot(2) end
    core.apply(2, entry)
  end)
end

trips("configurations differ", function()
  core.led()
  core.reconfigure(FOUR, nil, { 1 })
  if unless "the snapshot has the change" then check.configuration(2, FOUR) end
  if unless "its configuration is unknown" then core.boot(2) end
  check.snapshot(2, 2, 2, 0, true)
end)

trips("member id reused", function()
  core.led()
  core.reconfigure(LEARNER)
  if not unless "it was never removed" then core.reconfigure { voters = core.ALL } end
  core.reconfigure { voters = { 1, 2, 3, unless("the id is new", 4, 5) } }
end)

trips("quorums do not overlap", function()
  core.led()
  local old = unless "the change is joint" and core.ALL
  core.reconfigure(unless("it adds one voter", with(FIVE, { voters_outgoing = old }), FOUR))
end)

trips("quorums do not overlap", function()
  core.led()
  core.reconfigure { voters = { 1 }, voters_outgoing = core.ALL }
  core.reconfigure { voters = unless("it returns to the outgoing voters", { 2 }, { 2, 3 }),
    voters_outgoing = unless "it keeps most outgoing voters" and { 2, 3 } }
end)

trips("concurrent membership changes: m1, leader", function()
  core.led()
  core.reconfigure(FOUR, nil, unless("it has applied the first", {}, { 1 }))
  core.append(1, 3, 2, core.change_entry())
end)

trips("concurrent membership changes: leader m1", function()
  core.led(core.EXTERNAL)
  check.configuration(1, FOUR)
  check.reported_configuration(1, 2)
  if unless "the first is committed" then core.commit() end
  if unless "the first is committed, and a harmless one is pending" then
    check.reported_configuration(1, 3)
    core.commit()
  end
  if unless "it has stepped down" then
    wait(1)
    check.role(1, "follower", 2)
  end
  check.configuration(1, unless("the quorums still overlap", FIVE, LEARNER))
  check.reported_configuration(1, 4)
end)

trips("campaign with a stale configuration…committed change", function()
  core.led()
  if unless "the change is uncommitted" then
    core.store(core.ALL, 2, 2, core.change_entry())
  else
    core.reconfigure(FOUR, nil, unless("it has applied it", { 1 }, { 1, 2 }))
  end
  core.campaign(2, 3)
end)

trips("campaign with a stale configuration…snapshot", function()
  core.led()
  core.commit({}, { 1, 2 })
  check.restore(3, { index = 2, term = 2 })
  if unless "it has installed it" then check.snapshot(3, 2, 2, 0, true) end
  core.campaign(3, 3)
end)

trips("removed member rejoined", function()
  core.led()
  core.reconfigure(LEARNER)
  local is_early = unless "it started before the removal"
  if is_early then core.boot(4) end
  core.reconfigure({ voters = core.ALL }, nil, { 1 })
  if unless "the only member that knows is down" then check.down(1) end
  if not is_early then core.boot(4, unless("its id is new", 4, 5)) end
  if unless "the only member that knows started later" then core.start(1, core.status()) end
  if unless "the only member that knows is in another cluster" then check.identity(1, 5, 1) end
  check.joined(4)
end)

trips("change undone by a restart", function()
  core.led { is_lossy = unless "the scenario permits loss" }
  core.reconfigure(FOUR)
  if unless "its disk ignores syncs" then check.lie(2) end
  core.start(2, core.status({ applied = 0 }, { commit = unless("it keeps the commit index", 1, 2) }))
end)

trips("restart two changes behind", function()
  core.led()
  core.reconfigure(LEARNER, nil, { 1 })
  core.reconfigure({ voters = core.ALL }, nil, { 1 })
  core.start(4, core.status({ applied = 0, last_index = unless("its log lacks the second", 3, 2) },
    { commit = unless("it has committed the first", 1, 2) }))
end)

trips("campaign two changes behind: m2 campaigned", function()
  core.led(core.EXTERNAL)
  check.configuration(1, FOUR)
  core.commit()
  check.configuration(1, FIVE)
  core.start(4, core.status())
  core.commit({}, { 1, 3, unless("its log lacks the second change", 2, 4) })
  if unless "it is one change behind" then check.configuration(2, FOUR) end
  if unless "the core hides when changes take effect" then check.configuration(3, {}) end
  if unless "it has restarted, and its log is unknown" then
    core.boot(2)
    if not unless "its configuration is unknown too" then check.configuration(2, { voters = core.ALL }) end
  end
  core.campaign(2, 3)
end)

trips("campaign without the initial members", function()
  core.begin(unless "the core is external" and core.EXTERNAL)
  check.configuration(2, { voters = unless("it has them all", { 1, 2 }, core.ALL) })
  core.campaign(2, 2)
end)

trips("two pending changes: m1 sent the change", function()
  core.led()
  core.reconfigure(FOUR)
  core.append(1, 3, 2, core.change_entry())
  core.send(1, 2, "app", { index = 2, log_term = 2, commit = unless("it commits the first", 1, 2),
    entries = { with(core.change_entry(), { index = 3, term = 2 }) } })
end)

-- The change, the members for which it is invalid, one for which it is valid, and the result of that.
for _, row in ipairs {
  { "add", { 3, 4 }, 5, { voters = { 1, 2, 3, 5 }, learners = { 4 } } },
  { "remove", { 5 }, 4, { voters = core.ALL } },
  { "remove", { 5 }, 3, { voters = { 1, 2 }, learners = { 4 } } },
  { "update", { 5 }, 3, LEARNER },
  { "update", { 5 }, 4, LEARNER },
  { "promote", { 3, 5 }, 4, FOUR },
  { "demote", { 4, 5 }, 3, { voters = { 1, 2 }, learners = { 3, 4 } } },
} do
  for _, invalid in ipairs(row[2]) do
    trips("invalid membership change", function()
      core.led()
      core.reconfigure(LEARNER)
      for m = 4, 5 do core.start(m, core.status()) end
      core.reconfigure(row[4], { kind = "member_change", changes = {
        { kind = row[1], member = api.member(unless("the member fits", invalid, row[3])) },
        { kind = "update", member = api.member(1) } } })
    end)
  end
end

trips("wrong membership", function()
  core.led()
  local result = even_if("only the learners are wrong", { voters = { 1, 2, 3, 5 } }, with(FOUR, { learners = { 5 } }))
  result = even_if("a founder is replaced", result, { voters = { 2, 3, 4, 5 } })
  core.reconfigure(unless("the result is as requested", result, FOUR), change("add", 4))
end)

trips("too many learners", function()
  core.led { learners_max = unless("there is no limit", unless("the limit is two", 1, 2), 0) }
  local two = { voters = core.ALL, learners = { 4, 5 } }
  if unless "the change adds none" then
    core.reconfigure(two)
    core.reconfigure(two, change("update", 5))
  else
    core.reconfigure(LEARNER)
    core.reconfigure(two, change("add", 5, { is_learner = true }))
  end
end)

trips("lagging learner promoted: m1, leader", function()
  core.led()
  core.reconfigure(LEARNER)
  while core.index < 10 do core.perform() end
  core.start(4, { last_index = unless("it has nine tenths", 8, 9), last_term = 2 })
  if unless "it was wiped" then check.wipe(4) end
  if unless "it lost entries in a power cut" then
    check.lie(4)
    check.down(4, true)
  end
  core.append(1, 11, 2, core.change_entry(change(unless("the change is a removal", "promote", "remove"), 4)))
end)

for verb, result in pairs { promote = FOUR, demote = { voters = { 1, 2 }, learners = { 3, 4 } } } do
  trips("membership change missing", function()
    core.led()
    core.reconfigure(LEARNER)
    core.start(4, core.status())
    local id = verb == "promote" and 4 or 3
    local request = { kind = "member_change", changes = { { kind = verb, member = { id = id } } } }
    local finish = core.invoke(request)
    core.reconfigure(result, request)
    finish { members = { api.member(id, { is_learner = verb == unless("the list has it", "promote", "demote") }) } }
  end)
end

trips("stale member list", function()
  core.led()
  core.reconfigure(FOUR)
  core.invoke { kind = "member_list" } { applied = unless("no client has seen the change", 2, 1) }
  core.invoke { kind = "member_list", op = { flags = unless "it is serializable" and "serializable" } } {
    applied = unless("it has the change", 1, 2), cluster_id = unless("another cluster answers", core.CLUSTER, 5) }
end)

trips("wrong peer address", function()
  core.led()
  core.reconfigure(FOUR, change("add", 4))
  core.reconfigure(FOUR, change("update", unless("another member has moved", 4, 3), { peer_url = "new" }))
  core.invoke { kind = "member_list" } { applied = unless("the list precedes the update", 3, 2),
    members = { api.member(4, unless "it has the new address" and { peer_url = "new" }) } }
end)

trips("unrequested write…membership change", function()
  core.led()
  core.invoke(change("update", unless("a client has asked for it", 2, 3)))
  for _ = 1, unless "a client has asked for it" and even_if("it is applied twice", 1, 2) or 1 do
    core.reconfigure({ voters = core.ALL }, change("update", 3))
  end
end)

for _, words in ipairs { "quorums do not overlap", "wrong membership" } do
  trips(words, function()
    core.led()
    if unless "the member had no voters before" then check.configuration(2, {}) end
    core.reconfigure(FIVE, words == "wrong membership" and change("add", 4), { 2 })
  end)
end

trips("member id reused", function()
  core.led()
  core.reconfigure(LEARNER)
  if unless "only this member had missed it" then
    check.configuration(2, { voters = core.ALL })
  else
    core.reconfigure { voters = core.ALL }
  end
  core.reconfigure(LEARNER, nil, { 2 })
end)
