-- The follower can dial its peers, but no snapshot can reach it. Every 7 s it proposes its attributes again.
scenario "a follower never catches up" {

  cluster = { snapshot_entries = 10 },
  run = function(c)
    c:await_healthy()
    local client, follower = c:client { endpoints = c:leader() }, c:followers()[1]
    follower:crash()
    -- etcd keeps 5000 entries for slow followers.
    for _ = 1, 64 do spawn(function() for i = 1, 82 do client:put("k", "v" .. i) end end) end
    sleep(5*s)
    follower:restart { args = "--listen-peer-urls=http://127.0.0.1:2380" }
    sleep(1*s)
  end,
}
