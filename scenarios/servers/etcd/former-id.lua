-- A member is removed, wiped and added again while the leader applies late. It asks the leader for the list of members,
-- and takes the id that this list still has for its URL. See reports/former-id.md.
scenario "a member is added again while the leader applies slowly" {
  seeds = 4, needs = { "processes" },
  run = function(c)
    c:await_healthy()
    local leader, member = c[1], c[3] -- A new member asks its peers in the order of their URLs.
    if c:leader() ~= leader then c:move_leader(leader) end
    sleep(6*s) -- etcd refuses a change until its peers have been connected for 5 s.

    at("before:func (*EtcdServer).applyConfChange", { member = leader, nth = 1, hold = param("lag", 20*s) },
       function() end)
    expect(c:remove_member(member))
    sleep(500*ms)
    if member.alive then member:crash() end
    member:wipe()
    expect(c:add_member { on = member })
  end,
}
