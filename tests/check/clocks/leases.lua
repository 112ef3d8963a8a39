-- SPDX-License-Identifier: Apache-2.0
-- Checkpoints of leases. These scenarios hold on the built-in core and on etcd 3.5, within the stated differences.
local is_etcd = offers("processes")

local function case(name, body, cluster)
  cluster = cluster or {}
  cluster.lease_checkpoint, cluster.heartbeat, cluster.election = true, 1*s, 5*s
  scenario(name) { seeds = 1, cluster = cluster, run = function(c)
    c:await_healthy()
    body(c)
  end }
end

local function expect_left(lease, seconds)
  local left = lease:ttl()
  expect(math.abs(left - seconds) <= 3)
end

local function transfer(c)
  expect(c:move_leader(c:followers()[1]))
  sleep(1*s)
end

local function power_off(c)
  for _, m in ipairs(c:members()) do
    if m.alive then m:power_off() end
  end
end

case("a renewal does not postpone the first checkpoint", function(c)
  local lease = assert(c:client():grant(600))
  sleep(200*s)
  expect(lease:keepalive())
  sleep(150*s)
  transfer(c)
  expect_left(lease, 503)
end)

case("a renewal does not postpone a later checkpoint", function(c)
  local lease = assert(c:client():grant(1000))
  sleep(400*s)
  expect(lease:keepalive())
  sleep(250*s)
  transfer(c)
  expect_left(lease, 803)
end)

case("a lease of five minutes gets no checkpoint", function(c)
  local lease = assert(c:client():grant(300))
  transfer(c)
  sleep(300*s)
  transfer(c)
  expect_left(lease, 303)
end)

case("a renewal keeps the extension only on the core", function(c)
  local lease = assert(c:client():grant(10))
  expect(c:move_leader(c:followers()[1]))
  sleep(200*ms)
  expect(lease:keepalive())
  expect(lease:ttl() == (is_etcd and 9 or 14))
end)

local persisted = { args = is_etcd and "--experimental-enable-lease-checkpoint-persist" or nil }
case("a restore keeps the remainder of the backup, not that of a later renewal", function(c)
  local lease = assert(c:client():grant(330))
  sleep(305*s)
  local backup = assert(c:backup(c:leader()))
  expect(lease:keepalive())
  power_off(c)
  c:restore(backup)
  c:await_healthy()
  expect_left(c:client():lease(lease.id), 34)
  sleep(60*s)
end, persisted)

case("a restore has the whole TTL if the checkpoint follows the backup", function(c)
  local lease = assert(c:client():grant(330))
  sleep(100*s)
  local backup = assert(c:backup(c:leader()))
  sleep(205*s)
  power_off(c)
  c:restore(backup)
  local cli = c:client()
  for _ = 1, 200 do -- The checker demands an expiry only from a leader that commits.
    cli:put("k", "v")
    sleep(500*ms)
  end
  expect(cli:lease(lease.id):ttl() > 200)
end)

case("a forced survivor has a checkpoint in its snapshot, and misses the renewal", function(c)
  local survivor, cli = c:followers()[1], c:client { endpoints = c:leader() }
  local lease = assert(cli:grant(330))
  sleep(305*s)
  for i = 1, 20 do cli:put("k", "v" .. i) end
  sleep(2*s)
  survivor:crash()
  expect(lease:keepalive())
  power_off(c)
  c:force_new_cluster(survivor)
  sleep(60*s)
end, { snapshot_entries = 5 })

for _, is_renewed in ipairs { false, true } do
  local event = is_renewed and "renewal" or "checkpoint"
  case("a restore lacks the " .. event .. " that a forced restart had inherited", function(c)
    local m = c:leader()
    local cli = c:client { endpoints = m }
    local lease = assert(cli:grant(340))
    sleep(is_renewed and 310*s or 100*s)
    local backup = assert(c:backup(m))
    if is_renewed then expect(lease:keepalive()) else sleep(210*s) end
    for _ = 1, 20 do cli:delete("absent") end -- These entries cause a snapshot, but the restore loses no write.
    sleep(2*s)
    power_off(c)
    c:force_new_cluster(m)
    sleep(5*s)
    power_off(c)
    cli = c:client { endpoints = c:restore(backup) }
    for _ = 1, 120 do
      cli:put("k", "w")
      sleep(1*s)
    end
  end, { snapshot_entries = 5 })
end
