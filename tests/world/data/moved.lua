-- SPDX-License-Identifier: Apache-2.0
-- A large database stays in its mapping across a restart. A move gives the member a new kernel, which cannot use that.
scenario "a large database survives restarts" { data = 6*MiB, run = function(c)
  c:await_healthy()
  local member = c:followers()[1]
  for round, restart in ipairs {
    function() member:crash() member:restart() end,
    function() member:power_off() member:restart() end,
    function() member:move { keep_name = true } end,
  } do
    c:client { endpoints = c:leader() }:put("round", tostring(round))
    restart()
    c:await_healthy()
    expect(c:client { endpoints = member }:get("round") == tostring(round))
  end
end }
