-- cli:watch() must not return before the watch is established, or it can miss the next write.
scenario "watch: a write after cli:watch() is told" {
  tags = { "watch" }, seeds = 60,
  cluster = { members = 3 }, network = { tcp = false, loss = 0.05 },
  run = function(c)
    c:await_healthy { within = 10*s }
    local reader, writer = c:client(), c:client()
    reader:get("k")
    writer:get("k")
    local watch = reader:watch("k")
    expect(writer:put("k", "v"))
    expect(watch:next { within = 10*s }, "the watch delivers an event")
  end,
}

-- If the member is down, cli:watch() returns at the client timeout and keeps retrying.
scenario "watch: a member that is away is watched when it returns" {
  tags = { "watch" }, seeds = 10,
  cluster = { members = 3 },
  network = { tcp = false },
  run = function(c)
    c:await_healthy { within = 10*s }
    local away = choose(c:followers())
    away:crash()
    local t = now()
    local watch = c:client { endpoints = { away }, timeout = 3*s }:watch("k")
    expect(now() - t < 3.1*s, "creating a watch respects the client timeout")
    local event, err = watch:next { within = 1*s }
    expect(not event and err.code == "timeout", "a watch that is not established delivers nothing")
    away:restart()
    local writer = c:client()
    eventually(function()
      writer:put("k", "v")
      return (watch:next { within = 1*s })
    end, { within = 30*s })
  end,
}
