-- go-dqlite asks to join until it has removed its file "join", and the leader refuses a member that it already has.
scenario "a member crashes right after it has joined" {
  seeds = 1,
  run = function(c)
    local m = c[3]
    at("before:syscall unlinkat /join", { member = m, nth = 1 }, function() m:crash() end)
    eventually(function() return not m.alive end)
    m:restart()
    c:await_healthy()
  end,
}
