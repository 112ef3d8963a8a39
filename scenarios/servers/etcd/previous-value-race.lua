-- The server starts a watch before it records the option prev_kv, and an event falls between those steps.
-- See reports/previous-value-race.md.
scenario "a key changes while a watch is created" {
  seeds = 2, cluster = { members = 1 }, needs = { "processes" },
  run = function(c)
    local writer, watcher = c:client(), c:client()
    local revision = assert(writer:put("k", "old"))
    watcher:watch("first") -- The first watch opens the stream.
    c[1]:lock_sites()
    watcher:watch("second") -- A rehearsal, since the lines differ between versions.

    for _, site in ipairs(c[1]:lock_sites()) do
      if site.name:find "^v3rpc/watch%.go" then
        at("before:site " .. site.name, { nth = 1, hold = 50*ms }, function() writer:async("put", "k", site.name) end)
      end
    end
    watcher:watch("k", { prev_kv = true, rev = revision + 1 })
    sleep(500*ms)
  end,
}
