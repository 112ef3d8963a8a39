-- etcd keeps its membership twice: in Raft's configuration, which it logs, and in the list that it shows. The two must
-- agree on every running member, learners included.

local configurations = {}

local PATIENCE = 60*s

---@type table<faultline.member, string|false> false until the member has logged one
local in_use = {}

---@type table<faultline.member, faultline.client>
local clients = {}

---@param voters string[]
---@param learners string[]
---@return string
local function describe(voters, learners)
  table.sort(voters)
  table.sort(learners)
  return ("voters (%s) and learners (%s)"):format(table.concat(voters, " "), table.concat(learners, " "))
end

---@param text string with ids in decimal
---@return string[] ids in hexadecimal
local function read_ids(text)
  local ids = {}
  for decimal in text:gmatch "%d+" do
    local id = 0
    for digit in decimal:gmatch "%d" do id = id * 10 + tonumber(digit) end -- It wraps, as an unsigned id must.
    table.insert(ids, ("%x"):format(id))
  end
  return ids
end

-- Begins to read the logs of the members that are new since the last call.
---@param c faultline.cluster
function configurations.follow(c)
  for _, m in ipairs(offers("processes") and c:members() or {}) do
    if in_use[m] == nil then
      in_use[m] = false
      m:on("switched to configuration voters=%(([%d ]*)%)([^\"]*)", function(_, voters, rest)
        in_use[m] = describe(read_ids(voters), read_ids(rest:match "learners=%(([%d ]*)%)" or ""))
      end)
    end
  end
end

---@param members table[] a reply to cli:members
---@return string
local function describe_list(members)
  local voters, learners = {}, {}
  for _, listed in ipairs(members) do
    table.insert(listed.learner and learners or voters, (listed.id:gsub("^0+", "")))
  end
  return describe(voters, learners)
end

-- A learner serves no list, so all members are compared with one list. The audit compares the voters' lists.
---@param c faultline.cluster
---@param lister faultline.member
---@param members table[] its reply to cli:members
---@return string? complaint
---@return string? evidence
function configurations.compare(c, lister, members)
  local expected, is_listed = describe_list(members), {}
  for _, listed in ipairs(members) do is_listed[listed.id] = true end
  configurations.follow(c)

  for _, m in ipairs(c:members { removed = true }) do
    if m.alive and is_listed[m.member_id] and in_use[m] and in_use[m] ~= expected then
      return "Raft's configuration is the member list",
        ("that %s uses %s, but %s lists %s"):format(m.name, in_use[m], lister.name, expected)
    end
  end
end

-- The same outside an audit, on a cluster without faults. Members may be a moment apart.
---@param c faultline.cluster
function configurations.check(c)
  local deadline = now() + PATIENCE
  local complaint, evidence
  repeat
    if complaint then sleep(1*s) end
    local leader = c:await_leader()
    clients[leader] = clients[leader] or c:client { endpoints = leader, timeout = 3*s, reconnect = 200*ms }
    complaint, evidence = configurations.compare(c, leader, clients[leader]:members() or {})
  until not complaint or now() > deadline
  expect(not complaint, complaint and complaint .. ": found " .. evidence)
end

return configurations
