-- A requested progress notification applies to all watches of its stream. While it waits in the queue of events, the
-- confirmation of a later watch overtakes it, so it also reaches a watch that has not caught up.
scenario "a watch is created while a progress notification is queued" {
  seeds = 4, cluster = { members = 1 }, needs = { "processes" },
  run = function(c)
    local m, cli = c[1], c:client()
    local current = cli:watch("k")
    m:lock_sites()
    local revision = assert(cli:put("k", 1)) -- A rehearsal, since the lines differ between versions.
    sleep(200*ms)

    local sender
    for _, site in ipairs(m:lock_sites()) do
      if site.name:find "^v3rpc/watch%.go" then sender = site.name end
    end
    at("before:site " .. sender, { hold = 200*ms }, function() end) -- The stream's sender becomes slow.
    for value = 2, 6 do expect(cli:put("k", value)) end
    current:progress()

    -- Go's client passes a notification to every watch, and ours only to those that have asked for one.
    cli:watch("k", { rev = revision }):progress()
    sleep(3*s)
  end,
}
