-- In a strict run, c:add_member returns no member that has exited.

scenario "a new member asks a peer that has not heard of it yet" {
  seeds = 1,
  run = function(c)
    c:await_healthy()
    expect(c:client():put("k", "v"))
    sleep(5*s)
    c:followers()[1]:disk { sync = 300*ms }
    local added = assert(c:add_member())
    expect(c:client { endpoints = added }:get("k") == "v")
  end,
}

scenario "a new member is killed before it serves" {
  seeds = 1, cluster = { members = 1 },
  run = function(c)
    c:await_healthy()
    spawn(function()
      eventually(function() return #c == 2 and c[2].alive end, { every = 1*ms })
      c[2]:crash()
    end)
    local added, err = c:add_member { learner = true }
    expect(added == false and err.code == "server stopped" and err.member == c[2])
    expect(c:client { endpoints = c[1] }:put("k", "v"))
  end,
}
