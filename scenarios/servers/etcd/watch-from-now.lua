-- A member registers a watch, and only then reads the revision for its confirmation. A write in between is delivered
-- although it is not after that revision. See reports/watch-from-now.md.
scenario "a write overtakes the confirmation of a watch" {
  seeds = 10,
  cluster = { members = 1 },
  run = function(c)
    local writer, watcher = c:client(), c:client()
    expect(writer:put("k", "old"))
    at("before:func mvcc.(*watchStream).Rev", { nth = 1, hold = 200*ms }, function()
      spawn(function() writer:put("k", "new") end)
    end)
    local _ = watcher:watch("k"):next { within = 1*s } -- The watch checker decides.
  end,
}
