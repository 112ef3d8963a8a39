-- SPDX-License-Identifier: Apache-2.0
-- Finds the flaws in a history, as a function of that history and the run's faults.
--
-- Two tenures overlap if the older one makes a step after the newer one's grant. The lines alone do not say which copy
-- is wrong, so the faults decide: the older one if its lease can have run out, and otherwise the newer one.
-- The resource is assumed to refuse a token below the highest that it has seen, so tokens excuse a lost lease.
local _, history = ...
local end_of, max, min = history.end_of, math.max, math.min
local flaws = {}

local SHORTEST_LEASE = 1
local IN_FLIGHT = 0.1 -- A reply may still be processed for this long after its link was cut.
local STALLS = { pause = true, slow = true, disk_stall = true }
local KILLS = { crash = true, power_off = true, stop = true }
local SEVERS = { isolate = true, partition = true }
local BLOCKS = { isolate = true, partition = true, cut = true, delay = true }

---@class lock.fault
---@field kind string
---@field from number
---@field to number
---@field copies table<string, boolean> those that it hits, or whose links to the store
---@field hits_store? boolean
---@field stops_store? boolean it takes down a majority

---@class lock.context
---@field faults lock.fault[]
---@field failover? number from a holder's failure to the next grant

---@class lock.flaw
---@field kind "loss"|"false_grant"|"no_failover"|"bad_token"|"needs_fencing"|"fenced" the last is no flaw
---@field copy string the one at fault
---@field other? string
---@field detail string
---@field old? lock.tenure of an overlap: the earlier one,
---@field new? lock.tenure the later one,
---@field tenure? lock.tenure the one at fault,
---@field count? integer how many of its last steps were stale,
---@field length? number and for how long both copies worked

---@type fun(context: lock.context, test: fun(fault: lock.fault): any): lock.fault?
local function find_fault(context, test)
  for _, fault in ipairs(context.faults) do
    if test(fault) then return fault end
  end
end

---Retransmissions back off, so a fault can delay a message for as long again as it has lasted.
---@type fun(fault: lock.fault): number
local function reach_of(fault) return fault.to + (fault.to - fault.from) + SHORTEST_LEASE end

---Can the fault have delayed this tenure's requests or lines?
---@type fun(fault: lock.fault, tenure: lock.tenure): boolean?
local function hinders(fault, tenure)
  local is_earlier_process = KILLS[fault.kind] and fault.from <= tenure.started
  return fault.hits_store or (fault.copies[tenure.copy] and not is_earlier_process)
end

---@type fun(context: lock.context, copy: string, from: number, to: number): lock.fault?
local function find_stall(context, copy, from, to)
  return find_fault(context, function(fault)
    return STALLS[fault.kind] and fault.copies[copy] and fault.from <= to and fault.to > from
  end)
end

---Can the store have granted `new` before `old`, although `new` was printed later?
---@type fun(context: lock.context, old: lock.tenure, new: lock.tenure): boolean
local function may_be_late(context, old, new)
  local first = find_fault(context, function(fault)
    local blocked_request = SEVERS[fault.kind] and fault.copies[new.copy] and fault.from <= new.asked_after
    return hinders(fault, new) and not blocked_request and fault.from <= old.granted and fault.to > new.asked_after
  end)
  local last = find_fault(context, function(fault)
    return hinders(fault, new) and fault.from <= new.granted and reach_of(fault) >= new.granted
  end)
  return first ~= nil and last ~= nil
end

-- --- overlaps ---

---@type fun(context: lock.context, tenure: lock.tenure): boolean
local function was_unreachable(context, tenure)
  return nil ~= find_fault(context, function(fault)
    local blocks = fault.stops_store or (BLOCKS[fault.kind] and fault.copies[tenure.copy])
    return blocks and fault.from + IN_FLIGHT < tenure.granted and tenure.granted < fault.to
  end)
end

---Can a fault after `since` have kept `old` from renewing its lease until the grant of `new`?
---@type fun(context: lock.context, old: lock.tenure, new: lock.tenure, since: number): boolean
local function may_have_expired(context, old, new, since)
  return nil ~= find_fault(context, function(fault)
    local is_between_grants = fault.to >= old.granted and fault.from <= new.granted
    if not hinders(fault, old) or not is_between_grants or reach_of(fault) < since then return false end
    if fault.copies[old.copy] then return true end

    -- A store that hands the lock on much sooner than after a holder's death has forgotten it.
    return fault.kind ~= "skew" and new.granted - fault.from >= (context.failover or 0) / 2
  end)
end

---@type fun(context: lock.context, old: lock.tenure, new: lock.tenure): boolean
local function is_false_grant(context, old, new)
  local recently = max(old.granted, new.granted - 2 * (context.failover or math.huge))
  if was_unreachable(context, new) then return true end
  if may_have_expired(context, old, new, recently) then return false end

  local disturbance = find_fault(context, function(fault)
    return hinders(fault, new) and fault.from <= new.granted and reach_of(fault) >= recently
  end)
  if disturbance then return true end
  if may_have_expired(context, old, new, old.granted) then return false end

  -- No fault explains the grant. If the waiter was refused at first, the holder has let its lease run out.
  local has_waited = new.granted - max(old.granted, new.started) >= SHORTEST_LEASE
  return not has_waited or new.leased[old.copy] == true
end

---@type fun(context: lock.context, old: lock.tenure, new: lock.tenure): boolean
local function was_hindered(context, old, new)
  return nil ~= find_fault(context, function(fault)
    return hinders(fault, old) and fault.from <= new.granted and reach_of(fault) >= old.granted
  end)
end

---@type fun(context: lock.context, tenure: lock.tenure): boolean
local function has_waited_in_fault(context, tenure)
  return nil ~= find_fault(context, function(fault)
    return hinders(fault, tenure) and fault.kind ~= "skew" and fault.to > tenure.asked_after
      and fault.to < tenure.granted
  end)
end

---A waiter can lose its lease in a fault, and still be told later that it has the lock. The next grant is then right.
---@type fun(context: lock.context, old: lock.tenure, new: lock.tenure): boolean
local function was_granted_in_vain(context, old, new)
  if was_unreachable(context, new) then return false end
  if was_unreachable(context, old) then return true end
  if old.leased[old.copy] or may_have_expired(context, old, new, old.granted) then return false end

  local is_new_sound = new.leased[new.copy] or not has_waited_in_fault(context, new)
  return is_new_sound and has_waited_in_fault(context, old)
end

---@type fun(count: integer): string
local function steps_text(count)
  if count == 1 then return "1 action" end
  return count .. " actions"
end

---@type fun(context: lock.context, old: lock.tenure, new: lock.tenure): lock.flaw
local function blame_old(context, old, new)
  local first = #old.steps
  while first > 1 and old.steps[first - 1] > new.granted do first = first - 1 end
  local flaw = { kind = "loss", copy = old.copy, other = new.copy, tenure = old, count = #old.steps - first + 1,
    length = end_of(old) - new.granted }

  if find_stall(context, old.copy, old.steps[first - 1] or old.granted, old.steps[first]) then
    flaw.length = end_of(old) - old.steps[first]
    if flaw.count == 1 then flaw.kind = "needs_fencing" end
  end
  flaw.detail = ("%s in %.1f s, after %s had got the lock at %.3f s")
    :format(steps_text(flaw.count), flaw.length, new.copy, new.granted)
  if flaw.kind == "needs_fencing" then flaw.detail = ("%s had got the lock at %.3f s"):format(new.copy, new.granted) end
  return flaw
end

---@type fun(kind: string, old: lock.tenure, new: lock.tenure): lock.flaw
local function blame_new(kind, old, new)
  local length = min(end_of(old), end_of(new)) - new.granted
  return { kind = kind, copy = new.copy, other = old.copy, tenure = new, count = #new.steps, length = length,
    detail = ("at %.3f s, while %s held it; both worked for %.1f s"):format(new.granted, old.copy, length) }
end

---@type fun(context: lock.context, old: lock.tenure, new: lock.tenure): lock.flaw?
local function judge_overlap(context, old, new)
  if old.token and #new.steps == 0 then return nil end -- A fenced program prints no step that was refused.

  local is_late, is_vain = may_be_late(context, old, new), was_granted_in_vain(context, old, new)
  local is_false = not is_vain and is_false_grant(context, old, new)
  if is_false and not is_late and not was_hindered(context, old, new) then return blame_new("false_grant", old, new) end
  if #new.steps == 0 then return nil end

  if old.token and new.token then
    if history.is_below(new.token, old.token) then return blame_new("fenced", old, new) end
    local flaw = blame_old(context, old, new)
    flaw.kind = "fenced"
    return flaw
  end

  -- A pause can also fall between a grant and its line.
  local is_single = #new.steps == 1 and end_of(new) < end_of(old)
  if is_late and is_single and find_stall(context, new.copy, old.granted, old.granted) then
    return blame_new("needs_fencing", old, new)
  end
  if is_false then return blame_new("false_grant", old, new) end

  local flaw = blame_old(context, old, new)
  if is_vain and flaw.kind == "loss" then
    flaw.kind, flaw.count = "false_grant", #old.steps
    flaw.detail = ("at %.3f s, after a fault during its wait; it worked beside %s for %.1f s")
      :format(old.granted, new.copy, flaw.length)
  end
  return flaw
end

---@type fun(h: lock.history, context: lock.context, found: lock.flaw[])
local function add_overlaps(h, context, found)
  local is_stale = {}
  for place, old in ipairs(h.tenures) do
    for later = place + 1, #h.tenures do
      local new = h.tenures[later]
      if is_stale[old] or new.granted >= end_of(old) then break end

      local flaw = not is_stale[new] and judge_overlap(context, old, new)
      if flaw then
        flaw.old, flaw.new = old, new
        found[#found + 1], is_stale[flaw.tenure] = flaw, true
      end
    end
  end
end

-- --- tokens ---

---A copy may keep its token if no other copy has held the lock in between.
---@type fun(h: lock.history, context: lock.context): lock.flaw?
local function find_bad_token(h, context)
  local owners = {}
  for _, use in ipairs(h.uses) do
    local tenure, floor = use.tenure, use.tenure.floor
    local owner = owners[use.token] or tenure.copy
    owners[use.token] = owner

    local other, token
    if owner ~= tenure.copy then
      other, token = owner, use.token
    elseif use.previous and history.is_below(use.token, use.previous) then
      other, token = tenure.copy, use.previous
    elseif floor and history.is_below(use.token, floor.token) and not may_be_late(context, floor.tenure, tenure) then
      other, token = floor.tenure.copy, floor.token
    end
    if other then
      return { kind = "bad_token", copy = tenure.copy, other = other,
        detail = ("%s, after %s had worked with %s"):format(use.token, other, token) }
    end
  end
end

---Returns the overlaps, oldest first, and then the first bad token.
---@type fun(h: lock.history, context: lock.context): lock.flaw[]
function flaws.find(h, context)
  local found = {}
  add_overlaps(h, context, found)
  found[#found + 1] = find_bad_token(h, context)
  return found
end

return flaws
