-- Behaviour that Raft allows, without faults. Every scenario must hold.
local function case(name, members, run, checks)
  scenario(name) { seeds = 3, cluster = { members = members }, checks = checks, run = function(c)
    local cli = c:client()
    eventually(function() return (cli:put("a", "1")) end, { within = 10*s })
    run(c, cli)
  end }
end

case("control", 3, function(c) c:await_converged { within = 10*s } end)

case("a lone voter adds a learner", 1, function(c) c:add_member { learner = true } end)

case("a removed member is never told", 3, function(c, cli)
  expect(c:remove_member(c[3]), "removed")
  c:client { endpoints = { c[1] } }:put("a", "2")
  c:add_member { learner = true } -- The operator reconnects, to the current members only.
  c[3]:defrag()
  c:await_converged { within = 10*s }
end)

-- fixed_leader.c elects no successor.
case("a leader commits its own removal", 3, function(c) c:remove_member(c[1]) end, { progress = false })

case("one voter becomes two", 1, function(c) expect(c:add_member { within = 30*s }, "added") end)
