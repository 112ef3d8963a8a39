local sleeps = param("sleeps", false)
scenario "stuck loop" { limit = 9999*hour, run = function(c)
  c:await_leader()
  if choose_evenly("restart", { true, true, true, false }) then return sleep(1*s) end
  if sleeps then return sleep(9000*hour) end
  while true do sleep(1*s) end
end }
