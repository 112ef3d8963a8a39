-- Response to disk faults: Alagappan et al., "Protocol-Aware Recovery for Consensus-Based Storage" (FAST 2018). A
-- member can truncate a corrupt log, risking data loss, or stop until it is replaced. This core stops, so it is
-- safe but unavailable once a majority is affected. The checkers verify safety; a lagging member is included
-- because it would vote for a truncated log.

local sized = require "sized"

experiment "failing disks, by how many members have one" (sized {
  source = "the classes of Alagappan et al., FAST 2018; the figures are ours",
  tags = { "disk", "availability" },
  grid = { fault = { "rot", "read", "write", "sync" }, disks = { 1, 2 }, lagging = { "no", "yes" } },
  seeds = 50,
  on_server = {
    grid = { fault = { "read", "sync" }, disks = { 1, 2 }, lagging = { "no" } }, seeds = 2,
    cluster = { members = 3, snapshot_entries = 50 },
  },
  tolerance = "exceeded",
  -- The paper damages logs and snapshots, so members have no database file. Its systems use TCP.
  cluster = { members = 3, snapshot_entries = 50, catchup_entries = 20, commit_interval = 0 },
  network = { tcp = true },
  run = function(c, p)
    c:await_healthy { within = 30*s }
    local cli, members = c:client { timeout = 5*s }, shuffle(c:members())
    local behind = p.lagging == "yes" and members[3]
    for i = 1, 120 do
      if i == 90 and behind then behind:crash() end
      expect(cli:put("k" .. i % 20, tostring(i)) or behind, "the write succeeds")
    end
    for i = 1, p.disks do
      members[i]:crash()
      members[i]:disk(p.fault == "rot" and { rot = 20 } or { error = { [p.fault] = 1 } })
      members[i]:restart()
    end
    if behind then behind:restart() end
    sleep(10*s)
    record("unavailable", cli:put("after", "v") and 0 or 1)
    local stopped = 0
    for i = 1, p.disks do stopped = stopped + (members[i].alive and 0 or 1) end
    record("stopped", stopped)
  end,
  figure = {
    x = "disks", x_label = "members with a failing disk, of three", y = "mean of unavailable",
    y_label = "runs without service", y_unit = "%", by = "fault", panels = "lagging",
  },
  expect = {
    { where = { disks = 1 }, stat = "max", of = "unavailable", max = 0 },
    { where = { disks = 2 }, stat = "min", of = "unavailable", min = 1 },
    { where = { disks = 1 }, stat = "min", of = "stopped", min = 1 },
    { where = { disks = 2 }, stat = "min", of = "stopped", min = 2 },
  },
})
