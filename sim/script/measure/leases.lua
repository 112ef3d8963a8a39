-- SPDX-License-Identifier: Apache-2.0
-- The leases of a measurement: several that their holders renew as clientv3's KeepAlive does, and one that expires.
--
-- A holder gives up when it has had no answer for a TTL, although the server may still have its lease. That breaks no
-- guarantee, but the application loses its lock or its leadership. A lease has ended early only if the server denies it
-- while an acknowledged renewal still covers it.
local native, probes = ...
local leases = {}

local TTL, RENEWAL = 5, 2 -- In units.
local HOLDERS_MIN = 9

---@class faultline.lease_holder
---@field client faultline.client
---@field lease faultline.lease
---@field due? number until when its last acknowledged renewal guarantees the lease
---@field fate? "gave up"|"ended early"

---@type fun(probe: faultline.probe, number: integer, ttl: integer, member_count: integer)
local function start_holder(probe, number, ttl, member_count)
  local client = probe.c:client { timeout = probes.TIMEOUT * probe.unit }
  native.poll_leases(client)
  sleep((0.1 + random() * RENEWAL) * probe.unit)

  -- A stream goes to the next member in turn, so these reads spread the streams evenly.
  local key = "measure/held/" .. number
  for _ = 1, number % member_count do client:get(key) end

  local lease = client:grant(ttl)
  if lease and client:put(key, key, { lease = lease }) then
    lease:auto(true)
    probe.holders[#probe.holders + 1] = { client = client, lease = lease }
  end
end

---@param holder faultline.lease_holder
local function observe(holder)
  local left = native.guaranteed(holder.client, holder.lease)
  if left then
    holder.due = now() + left
  elseif holder.due and now() < holder.due then
    holder.fate = "ended early"
  else
    holder.fate = "gave up"
  end
end

---@type fun(probe: faultline.probe, member_count: integer)
function leases.start(probe, member_count)
  local ttl = math.ceil(TTL * probe.unit)
  for number = 1, math.ceil(HOLDERS_MIN / member_count) * member_count do
    probes.launch(probe, start_holder, probe, number, ttl, member_count)
  end
  probes.drain(probe)
  sleep(random() * probe.interval) -- Otherwise the fault would be in step with the leader's heartbeats.

  spawn(function()
    while not probe.is_stopped do
      for _, holder in ipairs(probe.holders) do
        if not holder.fate then observe(holder) end
      end
      sleep(probe.interval)
    end
  end)

  local client = probes.connect(probe)
  local sent = now()
  local expiring = client:grant(ttl)
  if expiring and client:put(probes.EXPIRING, "v", { lease = expiring }) then
    probe.lease = { ttl = ttl, due = sent + ttl, seen_by = {} }
  end
end

---@param probe faultline.probe
function leases.record(probe)
  local counts = { ["gave up"] = 0, ["ended early"] = 0 }
  for _, holder in ipairs(probe.holders) do
    if holder.fate then counts[holder.fate] = counts[holder.fate] + 1 end
  end
  if #probe.holders > 0 then
    probes.record(probe, "holders_gave_up_share", counts["gave up"] / #probe.holders)
    probes.record(probe, "leases_ended_early", counts["ended early"])
    probes.record(probe, "renewed_leases_lost", counts["gave up"] + counts["ended early"])
  end

  local lease = probe.lease
  if lease then
    probes.record(probe, "lease_ttl_time", lease.ttl)
    probes.record(probe, "leases_not_expired", not lease.gone)
    if lease.gone then probes.record(probe, "lease_overrun_time", lease.gone - lease.due) end
  end
end

---@param probe faultline.probe
function leases.revoke(probe)
  for _, holder in ipairs(probe.holders) do
    if not holder.fate then probes.launch(probe, holder.lease.revoke, holder.lease) end
    sleep(probe.interval / 2) -- A burst would set the scale of the picture.
  end
end

return leases
