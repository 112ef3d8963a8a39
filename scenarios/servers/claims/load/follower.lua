-- A minority of the members fails. The end of a run restarts them.
local common = require "common"

scenario "a minority of followers fails" {
  needs = { "replication" }, seeds = common.SEEDS, intends = common.MAY_DEMAND_NOTHING,
  run = function(c)
    common.begin(c)
    local rest = c:majority()
    common.kill(c:minority())
    common.expect_service(c, rest)
  end,
}

---Leaves one member's disk with the only available copy of a write. The checkers notice if it is lost.
---@param c faultline.cluster
---@param member faultline.member
local function depend_on_disk(c, member)
  c:await_healthy()
  local quorum, stale, followers = { c:await_leader() }, {}, c:followers()
  local voters = { quorum[1], table.unpack(followers) }
  for place, m in ipairs(followers) do
    local without = table.move(followers, place + 1, #followers, #quorum + 1, { table.unpack(quorum) })
    local is_spare = m ~= member and c:is_quorum(without, voters)
    table.insert(is_spare and stale or quorum, m)
  end
  c:partition(quorum, stale)
  c:client { endpoints = quorum, timeout = 5*E }:put("witnessed", unique_value "v")
  for _, m in ipairs(quorum) do m:power_off() end
  c:heal()
  member:restart()
  sleep(5*E)
end

scenario "a failed member is replaced" {
  needs = { "change", "replication" }, seeds = common.SEEDS,
  intends = { "idle_fault" }, -- A leader that is powered off at once may send nothing across the partition.
  run = function(c)
    common.begin(c)
    local failed = choose(c:followers())
    common.kill { failed }
    sleep(5*s)
    local others = c:members()
    table.remove(others, failed.id)
    local is_tolerated = c:is_quorum(others, c:members())
    if not is_tolerated then -- The change needs a quorum.
      failed:restart()
      c:await_healthy()
    end
    local added, err = c:replace_member(failed)
    expect(added, err)
    -- On etcd, the checkers see whether a member syncs before it acknowledges.
    if is_tolerated and offers("failover") and offers("power_loss") and not offers("revisions") then
      depend_on_disk(c, added)
    end
  end,
}
