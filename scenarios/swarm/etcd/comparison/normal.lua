-- Removes from etcd's replies what depends on timing. Each rule has its reason here, and
-- tests/script/comparison/normal.lua shows a real difference just outside it.

local normal = {}

---@type table<string, string> The id of a member that joins depends on the time, so its first host name replaces it.
normal.names = {}

-- Only the presence of these is compared.
local HIDDEN = {
  raft_term = true, raftTerm = true, raftIndex = true, raftAppliedIndex = true, -- They count elections.
  cluster_id = true, token = true, -- These are random, or contain an index.
  dbSize = true, dbSizeInUse = true, -- These depend on how writes fell into batches.
}

-- etcd lists these in the order of a Go map, or of the members' ids.
local UNORDERED = { leases = true, keys = true, members = true, alarms = true, errors = true }

local LONGEST = 200

---@param bytes string
---@return string
function normal.digest(bytes)
  local hash, tail = #bytes, #bytes - #bytes % 8
  for at = 1, tail, 8 do
    hash = (hash ~ string.unpack("<i8", bytes, at)) * 0x100000001b3
    hash = hash ~ hash >> 29
  end
  for at = tail + 1, #bytes do hash = (hash ~ bytes:byte(at)) * 0x100000001b3 end
  return ("%016x"):format(hash)
end

-- A transport error quotes ephemeral ports.
---@param text string
---@return string
function normal.message(text)
  return (text:gsub("%d+", normal.names):gsub("%d+%.%d+%.%d+%.%d+:%d+", "ADDRESS"):gsub("%s+", " "))
end

---@param reply table with a list of members
function normal.learn(reply)
  for _, member in ipairs(reply.members or {}) do
    local host = ((member.peerURLs or {})[1] or ""):match "//(%w+)" or "unnamed"
    normal.names[member.ID] = normal.names[member.ID] or host
  end
end

---@param text string
---@param field? string
---@return string
local function normal_text(text, field)
  if field == "version" and text:find "^%d+%.%d+%.%d" then return "*" end -- A key's version has no dots.
  if field == "message" or field == "errors" then return normal.message(text) end
  if #text > LONGEST then return ("%d bytes, %s"):format(#text, normal.digest(text)) end
  return normal.names[text] or text
end

---@param value any decoded JSON
---@param field? string its name
---@return any copy
function normal.value(value, field)
  if HIDDEN[field] then return "*" end
  if type(value) == "string" then return normal_text(value, field) end
  if type(value) ~= "table" then return value end

  local copy = {}
  for name, item in pairs(value) do copy[name] = normal.value(item, type(name) == "string" and name or field) end
  if UNORDERED[field] then table.sort(copy, function(a, b) return json.encode(a) < json.encode(b) end) end
  return copy
end

---@param reply table from cluster.post
---@return table outcome for observe: the status, and the fields of the reply
function normal.outcome(reply)
  if reply.message then return { status = normal.message(reply.message), code = reply.code } end

  local outcome = normal.value(reply)
  outcome.status = "ok"
  return outcome
end

return normal
