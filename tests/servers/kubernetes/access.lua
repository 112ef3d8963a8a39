-- SPDX-License-Identifier: Apache-2.0
-- For access.sh, on one member that is ready unless /tmp/unready exists.
scenario "a Service refuses new clients while no pod is ready" { run = function(c)
  local connected = c:client()
  expect(connected:put("key", "1"))

  c:exec({ "touch", "/tmp/unready" }, { on = c[1] })
  sleep(6*s)
  expect(not c:client():put("key", "2"))
  expect(connected:put("key", "3"), "a connection outlasts the endpoint")
  expect(c:client { endpoints = { c[1] } }:put("key", "4"), "a client with endpoints bypasses the Service")

  c:exec({ "rm", "/tmp/unready" }, { on = c[1] })
  sleep(3*s)
  expect(c:client():put("key", "5"))
end }

scenario "a gap lasts until the pod is ready, although its member serves earlier" { run = function(c)
  local figures = c:measure_failure(function()
    c[1]:crash()
    sleep(1*s)
    c[1]:restart()
    c:exec({ "touch", "/tmp/unready" }, { on = c[1] })
    spawn(function()
      sleep(20*s)
      c:exec({ "rm", "/tmp/unready" }, { on = c[1] })
    end)
  end)
  expect(figures.recovery_time < 10*s)
  expect(figures.write_gap > 20*s and figures.writes_not_resumed == 0)
end }
