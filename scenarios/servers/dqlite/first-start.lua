-- go-dqlite writes info.yaml and then cluster.yaml, and refuses a folder that has only one of them.
scenario "a member crashes between its first two files" {
  seeds = 1,
  cluster = { members = 1 },
  run = function(c)
    local m = c[1]
    at("before:syscall openat cluster.yaml", { nth = 1 }, function() m:crash() end)
    eventually(function() return not m.alive end)
    m:restart()
    c:await_healthy()
  end,
}
