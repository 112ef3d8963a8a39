-- Stands in for etcd's catalogue. Whenever a condition accepts a real run, this asks it again with the same events,
-- but a finding about another member, subject or time. It raises an error if the condition accepts that too.
-- A cause with scopes must not return that other thing as damaged. Any finding reaches such a cause, so it is also
-- asked about findings with few operands, and must raise no error.
local bugs = require "shipped_bugs"

local HOUR = 3600

---Each changes a copy of the run, and returns whether it applies.
---@type table<string, fun(run: table, finding: table): any>
local DISPLACEMENTS = {
  member = function(run, finding)
    local has_member = finding.member
    run.machine, finding.witness = "m9", { { member = "m9" } }
    for _, name in ipairs { "member", "other_member", "renewal_member", "writer" } do
      finding[name] = finding[name] and "m9"
    end
    return has_member
  end,
  subject = function(_, finding)
    if finding.expected_revision then
      finding.expected_revision, finding.revision = finding.expected_revision + 1000, 0
    elseif finding.checker == "lease" or finding.listed_id then
      finding.lease, finding.listed_id = "abcdef", "abcdef"
    elseif finding.key then
      finding.key, finding.revision = "~unrelated", finding.revision and finding.revision + 1000
    else
      return false
    end
    return true
  end,
  time = function(run, finding)
    run.time = run.time + HOUR
    for _, name in ipairs { "sent_at", "returned_at", "gone_at", "renewal_sent_at", "renewal_returned_at" } do
      finding[name] = finding[name] and finding[name] + HOUR
    end
    return true
  end,
}

local PERMISSIONS = "#21681 #21845 GHSA-rfx7-8w68-q57q GHSA-xg4h-6gfc-h4m8"
local REVOCATIONS = "#15247 promotion-after-demotion queued-revocations revocation-after-reelection "
  .. "revocation-after-stall proxy-renewal"
local IN_THE_FINDING = "#15220 #22209 GHSA-xg4h-6gfc-h4m8 compare-only"

-- Where the displaced finding would be the same bug, by reason.
local UNTIED = {
  member = {
    ["any member passes on what the leader did"] = REVOCATIONS
      .. " #12291 checkpoint-after-renewal dropped-change renewal-behind-checkpoint renewal-during-expiry",
    ["a member without events has not reached Raft either"] = "joint-start",
    ["the request causes it on any member"] = PERMISSIONS
      .. " #17529 empty-alarm empty-key-permission watch-from-now",
    ["the finding's operands are the cause"] = IN_THE_FINDING .. " #20709",
  },
  subject = {
    ["it affects every key"] = "#22386",
    ["it affects every watch of the member that is behind"] = "#20709",
    ["it affects every lease of the leader"] = "#12291 #17642 dropped-change",
    ["the finding's operands are the cause"] = IN_THE_FINDING,
  },
  time = {
    ["the damage to this key, member or role is stored"] = "#18089 #19179 #21845 empty-key-permission "
      .. "rejected-update superseded-event",
    ["the revocation has the time window, and a client may notice later"] = REVOCATIONS,
    ["the alarm is still active"] = "#22386",
    ["the member is still stuck"] = "#22516 joint-start",
    ["the request is still in flight"] = PERMISSIONS,
    ["the finding's operands are the cause"] = IN_THE_FINDING,
  },
}

---@param original table
---@return table
local function copy(original)
  local result = {}
  for key, value in pairs(original) do result[key] = value end
  return result
end

---@param displacement string
---@param id string
---@return boolean
local function is_untied(displacement, id)
  for _, ids in pairs(UNTIED[displacement]) do
    if (" " .. ids .. " "):find(" " .. id .. " ", 1, true) then return true end
  end
  return false
end

---@param result any of a cause with scopes
---@return boolean
local function includes_displaced(result)
  for _, damage in ipairs(result and (result.since and { result } or result) or {}) do
    if damage.member == "m9" or damage.member == "abcdef" or damage.lease == "abcdef" or damage.key == "~unrelated" then
      return true
    end
  end
  return false
end

---@param cause function
---@param run table
local function ask_without_operands(cause, run)
  local bare = copy(run)
  bare.has_symptom, bare.machine, bare.finding = false, nil, { checker = "expect", witness = {}, keys = {} }
  cause(bare)

  for _, checker in ipairs { "assertion", "history", "lease", "lock", "progress", "watch" } do
    bare.finding = { checker = checker, witness = {}, keys = {} }
    for _, name in ipairs { "member", "lease", "ttl", "key", "client", "watch", "listed_id" } do
      bare.finding[name] = run.finding[name]
      cause(bare)
    end
  end
end

for _, bug in ipairs(bugs) do
  local cause = bug.cause
  bug.cause = cause and function(run)
    run.sentence, run.signature = nil, nil -- No shipped condition may need them.
    if bug.scopes then ask_without_operands(cause, run) end

    local result = cause(run)
    if not result or bug.scopes and not (result.since or result[1]) then return false end
    local accepted = {}
    for name, displace in pairs(DISPLACEMENTS) do
      local other = copy(run)
      other.finding = copy(run.finding)
      local again = not is_untied(name, bug.id) and displace(other, other.finding) and cause(other)
      if again and (not bug.scopes or includes_displaced(again)) then accepted[#accepted + 1] = name end
    end
    if accepted[1] then error(("%s accepts another %s"):format(bug.id, table.concat(accepted, ", "))) end
    return result
  end
end

return bugs
