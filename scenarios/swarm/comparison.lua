-- The campaign of `fuzz --base-binary`. It sends one request at a time, lets the cluster settle after each fault, and
-- observes every reply. It has no rule about what is right: the base build's answer is.

if not compared_systems() then return end

local system = offers("revisions") and require "etcd.comparison.steps" or require "programs.comparison"

local step_count = param("steps", system.step_count)
if math.type(step_count) ~= "integer" or step_count < 1 then
  error(("--param steps: found %s, expected a whole number of at least 1"):format(step_count), 0)
end

scenario "comparison with the base" {
  tags = { "swarm" }, seeds = 25, limit = 4*hour,
  cluster = system.cluster, checks = system.checks, tolerance = system.tolerance,
  network = { latency = { 100*us, 300*us }, loss = 0, reorder = 0 }, disk = { sync = { 100*us, 300*us } },
  run = function(c)
    local can_continue = system.begin(c)
    for number = 1, step_count do
      if can_continue and begin_step(number) then can_continue = system.step() end
    end
    if can_continue and begin_step(step_count + 1) then system.finish() end
  end,
}
