-- List-append transactions under random faults, checked for the anomalies that their isolation level forbids.
-- Snapshot isolation allows write skew, which this shows as a cycle:
--   faultline run 11-transactions.lua --param "isolation=snapshot isolation" --param consistency=serializable
local isolation = param("isolation", "serializable")

scenario "example: transactions under faults" {
  tags = { "example", "transactions" }, seeds = 10, needs = { "transactions" },
  network = { latency = { 50*us, param("latency", choose { 200*us, 2*ms }) } },
  run = function(c)
    c:await_healthy()
    local workload = c:workload("transactions", {
      isolation = isolation, consistency = param("consistency", c:isolation_levels()[isolation]),
      during = 10*s, burst = 40, period = 1*s, pause = 2*ms,
    })
    c:nemesis { kinds = { "crash", "power_off", "pause", "partition" }, every = exponential(2*s), during = 10*s }
    workload:await()
    record("committed", workload.ok)
  end,
}
