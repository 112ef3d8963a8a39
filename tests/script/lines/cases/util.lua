-- SPDX-License-Identifier: Apache-2.0
local util = {}

function util.bounce(m)
  m:crash()
  sleep(2*s)
  m:restart()
end

function util.make_noise(c)
  local cli = c:client()
  spawn(function()
    for i = 1, 20 do
      cli:put("noise", i)
      sleep(100*ms)
    end
  end)
end

return util
