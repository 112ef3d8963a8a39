-- SPDX-License-Identifier: Apache-2.0
-- c:measure_failure: what clients see while a scenario injects a fault and repairs it.
--
-- One client per member shows what that member does, and a client with all endpoints shows what a client library
-- hides. All send at a fixed rate without waiting for replies, so that a stall cannot hide slow requests.
-- sim/campaign/modes/sentence.c reads the metrics by name.
local native = ...
local maximum = math.max

local EXPIRING, RENEWED = "measure/expiring", "measure/renewed"
local BASELINE, TIMEOUT, TTL, PATIENCE = 2, 3, 5, 30 -- In election timeouts, or seconds if those are shorter.

---@class faultline.probe_request
---@field sent number
---@field ended? number
---@field ok? boolean
---@field is_write boolean
---@field member? faultline.member nil for the client with all endpoints

---@class faultline.probe
---@field c faultline.cluster
---@field unit number
---@field interval number between the writes of one client
---@field requests faultline.probe_request[]
---@field keys string[] of the acknowledged writes
---@field in_flight integer
---@field is_stopped boolean
---@field lease? { ttl: integer, due: number, gone: number?, seen_by: table<integer, true> } the one that is not renewed
---@field renewed? faultline.lease

---@param probe faultline.probe
---@param endpoints? faultline.member[]
---@return faultline.client
local function connect(probe, endpoints)
  return probe.c:client { endpoints = endpoints, timeout = TIMEOUT * probe.unit, reconnect = 1 }
end

---@type fun(probe: faultline.probe, offset: number, interval: number, send: fun(count: integer))
local function repeat_until_stopped(probe, offset, interval, send)
  spawn(function()
    sleep(offset)
    local count = 0
    while not probe.is_stopped do
      count, probe.in_flight = count + 1, probe.in_flight + 1
      spawn(function(number)
        send(number)
        probe.in_flight = probe.in_flight - 1
      end, count)
      sleep(interval)
    end
  end)
end

---@type fun(probe: faultline.probe, request: faultline.probe_request, call: fun(): boolean)
local function track(probe, request, call)
  probe.requests[#probe.requests + 1] = request
  request.ok = call()
  request.ended = now()
end

---Reads watch the expiring lease while it lasts. A stale replica may lack its key at first, which is no expiry.
---@type fun(probe: faultline.probe, client: faultline.client): boolean
local function read(probe, client)
  local lease = probe.lease
  if not lease or lease.gone then return client:get(probe.keys[#probe.keys] or EXPIRING) ~= false end
  local had_seen = lease.seen_by[client.id]
  local value = client:get(EXPIRING)
  if value then lease.seen_by[client.id] = true end
  if value == nil and had_seen then lease.gone = lease.gone or now() end
  return value ~= false
end

---@param probe faultline.probe
---@param member? faultline.member
---@param phase number from 0 to 1, which spreads the clients' requests evenly
local function start_client(probe, member, phase)
  local writer = connect(probe, member and { member })
  -- A shared round robin could send every read to the same member.
  local reader = member and writer or connect(probe)
  repeat_until_stopped(probe, phase * probe.interval, probe.interval, function(count)
    local key = ("measure/%s/%d/%d"):format(member and member.name or "all", writer.id, count)
    track(probe, { sent = now(), is_write = true, member = member }, function()
      if not writer:put(key, key) then return false end
      probe.keys[#probe.keys + 1] = key
      return true
    end)
  end)
  repeat_until_stopped(probe, (2 * phase + 0.125) * probe.interval, 2 * probe.interval, function()
    track(probe, { sent = now(), is_write = false, member = member }, function() return read(probe, reader) end)
  end)
end

---@param probe faultline.probe
local function start_leases(probe)
  local client, ttl = connect(probe), math.ceil(TTL * probe.unit)
  local renewed = client:grant(ttl)
  if renewed and client:put(RENEWED, RENEWED, { lease = renewed }) then
    probe.renewed = renewed
    repeat_until_stopped(probe, probe.unit, probe.unit, function() renewed:keepalive() end)
  end
  local sent = now()
  local expiring = client:grant(ttl)
  if expiring and client:put(EXPIRING, "v", { lease = expiring }) then
    probe.lease = { ttl = ttl, due = sent + ttl, seen_by = {} }
  end
end

---@param probe faultline.probe
---@param since number
---@param needs_write boolean
---@return table<string, number> by the name of a member, when its client first had a success after that time
local function first_successes(probe, since, needs_write)
  local times = {}
  for _, request in ipairs(probe.requests) do
    if request.ok and request.member and request.ended >= since and (request.is_write or not needs_write) then
      times[request.member.name] = math.min(times[request.member.name] or math.huge, request.ended)
    end
  end
  return times
end

---@type fun(probe: faultline.probe, since: number): boolean
local function has_read(probe, since)
  for _, request in ipairs(probe.requests) do
    if request.ok and not request.is_write and request.ended >= since then return true end
  end
  return false
end

---@type fun(members: faultline.member[], times: table<string, number>): faultline.member[]
local function unserved(members, times)
  local rest = {}
  for _, m in ipairs(members) do
    if not times[m.name] then rest[#rest + 1] = m end
  end
  return rest
end

---The longest time without a success. It counts as 0 unless some client sent twice within it, since requests are
---only samples.
---@type fun(probe: faultline.probe, name: string, from: number, to: number)
local function record_gap(probe, name, from, to)
  local is_write = name == "write"
  local times = { to }
  for _, request in ipairs(probe.requests) do
    if request.ok and request.is_write == is_write and request.ended < to then times[#times + 1] = request.ended end
  end
  table.sort(times)
  local longest, count, last = 0, 0, from
  local resolution = 2 * probe.interval * (is_write and 1 or 2)
  for _, time in ipairs(times) do
    if time > from then longest = maximum(longest, time - last) end
    if time > from and time - last > resolution then count = count + 1 end
    last = time
  end
  record(name .. "_gap", longest > resolution and longest or 0)
  if is_write then record("write_stops", count) end
  local silence = to - (times[#times - 1] or from)
  record(name .. "s_not_resumed", silence > TIMEOUT * probe.unit and 1 or 0)
end

---@type fun(probe: faultline.probe, name: string, is_pinned: boolean, from: number, to: number)
local function record_failures(probe, name, is_pinned, from, to)
  local sent, failed = 0, 0
  for _, request in ipairs(probe.requests) do
    if (request.member ~= nil) == is_pinned and request.sent >= from and request.sent < to then
      sent, failed = sent + 1, failed + (request.ok and 0 or 1)
    end
  end
  if sent > 0 then record(name, failed / sent) end
end

---Another system's reads may be stale, so a write counts as missing only if it stays so. Each value is its key.
---@param probe faultline.probe
---@param client faultline.client
---@param keys string[]
---@return integer? nil if the cluster does not answer
local function count_missing(probe, client, keys)
  local deadline = now() + TIMEOUT * probe.unit
  while true do
    local rest = {}
    for _, key in ipairs(keys) do
      local value = client:get(key)
      while value == false and now() < deadline + PATIENCE * probe.unit do
        sleep(probe.interval)
        value = client:get(key)
      end
      if value == false then return nil end
      if value ~= key then rest[#rest + 1] = key end
    end
    if #rest == 0 or now() >= deadline then return #rest end
    keys = rest
    sleep(probe.unit)
  end
end

---@type fun(probe: faultline.probe, endpoints: faultline.member[])
local function record_losses(probe, endpoints)
  local client, keys = connect(probe, endpoints), probe.keys
  if probe.renewed then
    local missing = count_missing(probe, client, { RENEWED })
    if missing then record("renewed_leases_lost", missing) end
  end
  local records = offers("revisions") and client:range("measure/", "measure0")
  if records then -- One request finds most of them.
    local is_present = {}
    for _, found in ipairs(records) do is_present[found.key] = found.value == found.key end
    keys = {}
    for _, key in ipairs(probe.keys) do
      if not is_present[key] then keys[#keys + 1] = key end
    end
  end
  local missing = count_missing(probe, client, keys)
  if missing then record("writes_lost", missing) end
end

---Waits until every running member has served, and the lease has expired.
---TCP's retransmission timer and a kubelet's back-off double during a fault, so they can outlast it by its own length.
---@param probe faultline.probe
---@param members faultline.member[]
---@param failed number
---@param repaired number
---@param needs_write boolean
local function await_recovery(probe, members, failed, repaired, needs_write)
  local has_kubelet = (deployment() or {}).has_pods
  while now() < repaired + maximum(PATIENCE * probe.unit, repaired - failed + TIMEOUT * probe.unit) do
    local is_pending = (probe.lease ~= nil and not probe.lease.gone) or not has_read(probe, repaired)
    for _, m in ipairs(unserved(members, first_successes(probe, repaired, needs_write))) do
      is_pending = is_pending or m.alive or has_kubelet
    end
    if not is_pending then break end
    sleep(probe.unit / 2)
  end
  sleep(probe.unit) -- So that the picture ends with normal service.
end

---@type fun(probe: faultline.probe, members: faultline.member[], repaired: number, needs_write: boolean)
local function record_recovery(probe, members, repaired, needs_write)
  local times, serving, last = first_successes(probe, repaired, needs_write), {}, repaired
  for _, m in ipairs(members) do
    if times[m.name] then serving[#serving + 1], last = m, maximum(last, times[m.name]) end
  end
  if #serving == #members then record("recovery_time", last - repaired) end
  record("members_not_serving", #members - #serving)
  if #serving == 0 then -- A cluster that is out of space still answers reads.
    local reads = first_successes(probe, repaired, false)
    for _, m in ipairs(members) do serving[#serving + 1] = reads[m.name] and m or nil end
  end
  if #serving > 0 then record_losses(probe, serving) end
end

---Learners and removed members are not meant to serve. Only etcd's member list shows that a dead member was removed.
---@type fun(probe: faultline.probe, members: faultline.member[]): faultline.member[]
local function voters(probe, members)
  local running, found = {}, {}
  for _, m in ipairs(members) do running[#running + 1] = m.alive and m or nil end
  local list = offers("revisions") and #running > 0 and #running < #members and connect(probe, running):members()
  for _, m in ipairs(members) do
    local is_listed = not list
    for _, listed in ipairs(list or {}) do is_listed = is_listed or listed.id == m.member_id end
    if is_listed and m.role ~= "learner" then found[#found + 1] = m end
  end
  return found
end

---@class faultline.measured_fault
---@field from? number nil if there was none
---@field to? number when its last part ends; now, if one has no end
---@field is_lasting? boolean
---@field has_begun_earlier? boolean the function has repaired a fault that it did not inject
---@field fits_mode? boolean

---The function may wait before its fault or after its repair, so the times come from the faults' own spans.
---@type fun(called: number, returned: number, is_running: boolean, is_alone: boolean): faultline.measured_fault
local function find_fault(called, returned, is_running, is_alone)
  local spans, mode = native.fault_spans() ---@type { from: number, to: number?, mode: string? }[], string?
  local found = { fits_mode = not mode or (mode == "bootstrap" and not is_running) }
  for _, span in ipairs(spans) do
    local is_boot = mode == "bootstrap" or not is_running
    if span.from <= returned and (span.from >= called or (is_boot and (span.to or called) >= called)) then
      found.from = found.from or maximum(span.from, called)
      found.to = maximum(found.to or called, span.to or returned)
      found.is_lasting = found.is_lasting or not span.to
      -- A cut is also a way for members to fail.
      local is_cut = span.mode == "partition"
      local fits = span.mode == mode or (is_cut and mode ~= "bootstrap") or (is_alone and mode == "leader" and
        span.mode == "majority")
      found.fits_mode = found.fits_mode or (fits and not (is_cut and span.to == span.from))
    elseif span.from < called and span.to and span.to >= called and span.to <= returned then
      found.has_begun_earlier = true
    end
  end
  return found
end

---@param c faultline.cluster
---@param fault fun() injects a fault, waits, and repairs it
return function(c, fault)
  if type(fault) ~= "function" then native.wrong("c:measure_failure(fn)", fault, "a function") end
  local deployed = deployment()
  local unit = maximum(deployed and deployed.E or E, 1)
  local is_etcd = offers("revisions") -- Other servers cost far more CPU time per request.
  ---@type faultline.probe
  local probe = { c = c, unit = unit, interval = unit / (is_etcd and 4 or 2), requests = {}, keys = {}, in_flight = 0,
                  is_stopped = false }
  local members = voters(probe, c:members())
  local is_running = false -- Not so before a bootstrap.
  for _, m in ipairs(members) do is_running = is_running or (m.alive and now() > 0) end
  if is_running and offers("leases") then start_leases(probe) end
  for i, m in ipairs(members) do start_client(probe, m, i / (#members + 1)) end
  start_client(probe, nil, 0)
  if is_running then sleep(BASELINE * unit) end
  -- Where replicas are read-only, a member serves again once it answers reads.
  local needs_write = is_etcd or #unserved(members, first_successes(probe, 0, true)) == 0

  local called = now()
  fault()
  local returned = now()
  local found = find_fault(called, returned, is_running, #members == 1)
  if found.has_begun_earlier and not found.from then
    error("c:measure_failure: found a fault that began before the call, expected the function to inject it", 0)
  end
  native.count_injector("c:measure_failure", found.from ~= nil)
  local failed, repaired = found.from or called, found.to or returned
  if repaired > now() then sleep(repaired - now()) end -- A stall or a frozen clock ends by itself.
  members = voters(probe, members)
  await_recovery(probe, members, failed, repaired, needs_write)
  probe.is_stopped = true
  record_gap(probe, "write", failed, now())
  record_gap(probe, "read", failed, now())
  record("fault_time", repaired - failed)
  record_recovery(probe, members, repaired, needs_write)
  while probe.in_flight > 0 do sleep(probe.interval) end
  local affected_until = maximum(repaired, failed + unit) -- An instant would have no requests.
  record_failures(probe, "pinned_failed_share", true, failed, affected_until)
  record_failures(probe, "balanced_failed_share", false, failed, affected_until)
  if probe.lease then record("lease_ttl_time", probe.lease.ttl) end
  if probe.lease then record("leases_not_expired", probe.lease.gone and 0 or 1) end
  if probe.lease and probe.lease.gone then record("lease_overrun_time", probe.lease.gone - probe.lease.due) end
  if probe.renewed then probe.renewed:revoke() end
  record("faults_lasting", find_fault(called, returned, is_running, #members == 1).is_lasting and 1 or 0)
  record("faults_of_other_mode", found.from and not found.fits_mode and 1 or 0)
  record("faults_missing", found.from and 0 or 1)
end
