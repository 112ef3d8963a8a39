-- Sessions lost in a total outage: Burrows, "The Chubby lock service" (OSDI 2006). A Chubby session survives for
-- the rest of its 12 s lease plus a 45 s grace period. These clients, like etcd's, have no grace period. With
-- renewals every 4 s, a lease has 8 to 12 s left, part of which goes to the election and reconnection.

local sized = require "sized"

local ttl = 12*s

-- Fraction of sessions with less than `needed` left.
local function share(needed) return math.max(0, math.min(1, (needed - ttl * 2/3) / (ttl / 3))) end

experiment "sessions lost in an outage, by its length" (sized {
  source = "Burrows, OSDI 2006: the rule, without its grace period; the figures are ours",
  tags = { "lease", "availability" },
  grid = { outage = { 4, 6, 7, 8, 9, 10, 12, 30 }, reconnect = { 1, 120 } },
  seeds = 200,
  on_server = { grid = { outage = { 4, 12 }, reconnect = { 1 } }, seeds = 3 },
  -- The rule has no time for retransmissions or store commits.
  cluster = { members = 3, commit_interval = 0 },
  network = { tcp = false },
  run = function(c, p)
    c:await_healthy { within = 30*s }
    local cli = c:client { reconnect = p.reconnect*s }
    local lease = cli:grant(ttl)
    lease:auto(true)
    expect(cli:put("session", "open", { lease = lease }), "the session is created")
    sleep(20*s + random() * ttl)
    for _, m in ipairs(c:members()) do m:crash() end
    sleep(p.outage*s)
    for _, m in ipairs(c:members()) do m:restart() end
    sleep(30*s)
    record("lost", c:client():get("session") and 0 or 1)
  end,
  figure = {
    x = "outage", x_label = "outage length (s)", y = "mean of lost", y_label = "sessions lost", y_unit = "%",
    by = "reconnect", by_label = "maximum reconnect backoff (s)",
  },
  expect = {
    { where = { outage = 4 }, stat = "max", of = "lost", max = 0 },
    { where = { outage = 12 }, stat = "min", of = "lost", min = 1 },
    -- Reconnecting and renewing add 0.8 s; this constant is measured, not derived.
    { where = { reconnect = 1, outage = 9 }, stat = "mean", of = "lost", near = share(9.8*s), within = 0.2 },
    { where = { reconnect = 1, outage = 10 }, stat = "mean", of = "lost", near = share(10.8*s), within = 0.2 },
    -- Reconnects follow after 1, 2.6, 5.2 and 9.3 s; the last is too late for some sessions.
    { where = { reconnect = 120, outage = 6 }, stat = "mean", of = "lost", near = share(9.3*s), within = 0.25 },
  },
})
