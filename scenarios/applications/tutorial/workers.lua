-- SPDX-License-Identifier: Apache-2.0
-- Two workers issue numbers under a lock. The manual's "Applications" page walks through this file.
-- With --param lock=naive they issue a number twice; with --param lock=fenced they do not.
local lock = param("lock", "naive")

---@param c faultline.cluster
---@return faultline.application[]
local function start_workers(c)
  local workers, issued = {}, {}
  c:await_healthy()
  for i = 1, 2 do
    workers[i] = c:app { "python3", "/app/worker.py", lock, env = { ETCD = c:endpoints() } }
    workers[i]:on("^issued (%d+)", function(worker, number)
      expect(not issued[number], "each number is issued once")
      issued[number] = worker.name
    end)
  end
  return workers
end

scenario "paused holder" {
  seeds = 5, needs = { "processes", "revisions" },
  run = function(c)
    local workers = start_workers(c)
    c[3]:crash()
    workers[1]:await("^entered")
    workers[1]:pause()
    workers[2]:await("^issued")
    workers[1]:resume()
    sleep(1*s)
  end,
}

-- It injects no fault of its own; `faultline fuzz` adds them during the sleep.
scenario "steady work" {
  seeds = 10, needs = { "processes", "revisions" },
  run = function(c)
    local workers, last = start_workers(c), 0
    for _, worker in ipairs(workers) do worker:on("^issued", function() last = now() end) end
    sleep(20*s)
    local healed = now()
    eventually(function() return last > healed end)
  end,
}
