-- A member that is still joining has no schema, and crashes if it is told to compact.
scenario "a newcomer is told to compact before it has joined" {
  seeds = 1,
  run = function(c)
    c:await_healthy()
    local count = #c
    spawn(function() c:add_member {} end)
    while #c == count do sleep(1*us) end

    local newcomer = c[count + 1]
    c:isolate(newcomer)
    sleep(E)
    newcomer:compact()
    c:heal()
  end,
}
