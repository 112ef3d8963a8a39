-- The server destroys the header of tc.log before it removes the file, and cannot start with a file that has none.
scenario "a member crashes just before it removes its coordinator log" {
  seeds = 1,
  cluster = { members = 1 },
  run = function(c)
    c:await_healthy()
    local m = c[1]
    at("before:syscall unlink tc.log", { nth = 1 }, function() m:crash() end)
    m:stop()
    eventually(function() return not m.alive end)
    m:restart()
    c:await_healthy()
  end,
}
