-- The fuzzer's tour, and what it lacks: fragments, and a notification of progress.
local tour = require "tour"

scenario "replies to damage" {
  cluster = { members = 1 },
  run = function(c)
    c:await_healthy()
    local cli = c:client()
    cli:put("first", "x")
    expect(tour(cli))
    for i = 1, 3 do cli:put("large/" .. i, ("x"):rep(280*KiB)) end
    local watch = cli:watch("large/", { ["end"] = "large0", prev_kv = true, fragment = true })
    cli:delete("large/", "large0")
    sleep(1*s)
    watch:progress()
    sleep(100*ms)
    cli:put("large/last", "x")
    cli:put("large/last", "y")
  end,
}
