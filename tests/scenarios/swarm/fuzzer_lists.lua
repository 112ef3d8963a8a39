-- Prints the generated cells of the fuzzer reference, as lines of "row|TABLE|NAME|CELL…".
-- fuzzer_lists.py runs it in a copy of scenarios/swarm.


local lines = {}
local function row(...) lines[#lines + 1] = table.concat({ "row", ... }, "|") end

local function quoted(list)
  local words = {}
  for i, word in ipairs(list) do words[i] = "`" .. word .. "`" end
  return table.concat(words, ", ")
end

-- etcd.schedule adds etcd's sequences to those for any server.
local sequences, table_of = require("programs.sequences").all, {}
for name in pairs(sequences) do table_of[name] = "any server" end
for name in pairs(require "etcd.sequences.raft") do table_of[name] = "raft" end
for name in pairs(require "etcd.sequences.recovery") do table_of[name] = "recovery" end
for name in pairs(require("etcd.episodes.aliases").sequences) do table_of[name] = "recovery" end
for name in pairs(require "etcd.sequences.bootstrap") do table_of[name] = "recovery" end
require "etcd.schedule"
for name, sequence in pairs(sequences) do
  row(table_of[name] or "requests", name, sequence.voters)
end

for name in pairs(require("paths.paths").all) do row("paths", name) end

for name, operation in pairs(require("etcd.episodes.operations").all) do
  row("operations", name, operation.needs or "")
end

for name in pairs(require "etcd.workloads") do row("workloads", name) end

for name, feature in pairs(require "etcd.features") do
  local since = feature.since
  local version = since and ("%d.%d.%d"):format(since // 1000000, since // 1000 % 1000, since % 1000) or ""
  row("features", name, version, "1 in " .. (feature.period or 8), quoted(feature.sequences or {}))
end

for key, profile in pairs(require "profiles.select") do
  local fewest, most = table.unpack(profile.members)
  row("profiles", key, fewest == most and most or fewest .. " to " .. most)
end

for _, subject in ipairs { "api", "elections", "idle", "leases", "locks", "membership", "quorums", "recovery" } do
  local drawn, by_name = {}, {}
  for key, sequence in pairs(require("sequences." .. subject)) do
    table.insert(sequence.is_by_name and by_name or drawn, key)
  end
  table.sort(drawn)
  table.sort(by_name)
  row("core sequences", subject, quoted(drawn) .. (#by_name > 0 and "; only by name: " .. quoted(by_name) or ""))
end

scenario "lists" { tags = { "swarm" }, seeds = 1, run = function(c)
  c:await_leader()
  for _, line in ipairs(lines) do print(line) end
end }
