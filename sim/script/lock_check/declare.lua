-- SPDX-License-Identifier: Apache-2.0
-- lock_check { … } declares one scenario for each row.
local native, _, _, verdict, copies, _, rows = ...
local offers, requested_faults, scenario = offers, requested_faults, scenario

local RANDOM_SEEDS = 5

---@class lock.options also has the options of c:app that api.def lists for lock_check
---@field command string[]
---@field name? string
---@field acquired string
---@field working string
---@field has_token boolean `working` has a capture
---@field accept? "needs fencing"
---@field within number
---@field setup? fun(c: faultline.cluster)
---@field faults? string the value of --faults

---@type fun(pattern: string): boolean
local function has_capture(pattern)
  local plain = pattern:gsub("%%b..", "x"):gsub("%%.", "x"):gsub("%[.-%]", "x")
  return plain:find("(", 1, true) ~= nil
end

---@type fun(given: table): lock.options
local function read_options(given)
  local options = { acquired = "^became leader", working = "^working%s*(%d*)", within = 300 }
  local command = { table.unpack(given) }
  for key, value in pairs(given) do
    if command[key] == nil then options[key] = value end
  end
  native.check_options(options)
  if #command == 0 then native.refuse('found no program, expected a command line such as { "python3", "main.py" }') end

  options.command, options.has_token, options.faults = command, has_capture(options.working), requested_faults()
  return options
end

---@type fun(c: faultline.cluster, options: lock.options, row: lock.row)
local function play(c, options, row)
  native.begin()
  if row.needs_members and #c == 0 then native.skip("needs the members of a --server") end
  if row.needs_simulation and offers "native" then native.skip("needs the simulation, to pause at a system call") end

  local run = copies.start(c, options)
  row.play(run)
  verdict.conclude(run)
  run.is_over = true
end

---@param given table
return function(given)
  local options = read_options(given)
  for _, row in ipairs(rows) do
    local name, seeds = row.name, 1
    if options.name then name = options.name .. ": " .. name end
    if row.is_random then seeds = RANDOM_SEEDS end

    if not (row.is_random and options.faults == "none") then
      -- A random fault may find nothing to act on, such as a stall of an unused disk.
      scenario(name, { tags = { native.tag, "fuzzer" }, seeds = seeds, strict = true, intends = { "idle_fault" },
        cluster = options.cluster, network = options.network, run = function(c) play(c, options, row) end })
    end
  end
end
