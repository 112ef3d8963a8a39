-- A member serves all watches that are behind with one read, from the lowest of their revisions. The revision -1 makes
-- that read empty, so the other watches skip their events.
-- https://github.com/etcd-io/etcd/pull/20709
scenario "a watch catches up beside one from revision -1" {
  seeds = 4, cluster = { members = 1 },
  run = function(c)
    c:await_healthy()
    local cli = c:client()
    local revision = cli:put("k", "old")
    local invalid = { create_request = { key = "eA==", start_revision = -1 } }
    spawn(function() c:http("POST", c:endpoints() .. "/v3/watch", { json = invalid, timeout = 300*ms }) end)
    local watch = cli:watch("k", { rev = revision })
    sleep(400*ms)
    cli:put("k", "new")
    expect(watch:next { within = 1*s })
  end,
}
