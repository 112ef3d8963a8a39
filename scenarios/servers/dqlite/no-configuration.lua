-- libraft's bootstrap stores the term and then the membership, and does not run again once there is a term.
scenario "the first member crashes between its term and its first entry" {
  seeds = 1,
  cluster = { members = 1 },
  run = function(c)
    local m = c[1]
    c:await_healthy() -- A run in which no member ever serves is not judged, because the driver may be at fault.
    m:crash()
    m:wipe()
    at("before:syscall openat 0000000000000001-0000000000000001", { nth = 1 }, function() m:crash() end)
    m:restart()
    eventually(function() return not m.alive end)
    m:restart()
    c:await_healthy()
  end,
}
