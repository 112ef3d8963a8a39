-- SPDX-License-Identifier: Apache-2.0
-- Stop signals and the first probe, on inside.yaml.
local function outlasts_deletion(name)
  return { seeds = 1, run = function(c)
    local pod = c:compose()[name]
    sleep(1*s)
    pod:delete()
    sleep(150*ms)
    expect(pod.alive)
  end }
end

scenario "process 1 ignores SIGTERM unless it has a handler" (outlasts_deletion "shell-0")
scenario "stopSignal has no effect by default" (outlasts_deletion "probed-0")
scenario "readiness is probed as soon as the container runs" { seeds = 10, run = function(c)
  c:compose()
  expect(now() < 6*s)
end }
