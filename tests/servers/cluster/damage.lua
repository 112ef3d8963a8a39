-- Gives some members of etcd a further flag, and prints which members then take a write. damage.py draws the case.
local operated = require "operated"
local size, victims, flag, moment = param("size", 3), param("victims", 1), param("flag", ""), param("moment", "stop")

scenario "damage" { run = function(c)
  local cluster = operated.new(c, size)
  if moment ~= "bootstrap" then
    cluster:start_all()
    cluster:await_writes()
  end

  for number = 1, size do
    if number <= victims then
      if moment == "kill" then cluster.apps[number]:crash() end
      cluster:start(number, flag)
    elseif moment == "bootstrap" then
      cluster:start(number)
    end
  end
  sleep(20*s)

  local serving = 0
  for number = 1, size do serving = serving + (cluster:write(number) and 1 or 0) end
  print("mark " .. serving)
end }
