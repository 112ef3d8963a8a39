-- Starts and restarts members of a core that elects no leader.
scenario "idle" { seeds = 3, cluster = { members = 3 }, checks = { progress = false }, run = function(c)
  sleep(300*ms); c[1]:crash(); sleep(300*ms); c[1]:restart(); c[2]:crash(); c[3]:crash(); sleep(300*ms)
end }
