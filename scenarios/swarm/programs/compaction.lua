-- Learns the steps of any server's compaction, from its disk alone. A compaction may begin when a member changes a file
-- that ordinary writes leave alone. Log lines do not tell, since many servers compact in silence.

local log_files = require "programs.log_files"
local steps = require "programs.steps"

local POINTS = { "before:append", "before:write", "before:sync", "before:rename", "before:remove",
  "before:syscall ftruncate" }
local CHANGES_NAME = { ["before:rename"] = true, ["before:remove"] = true }
local ADDS_BYTES = { ["before:append"] = true, ["before:write"] = true }
local STEP_COUNT_MAX = 24

---@class swarm.disk_steps: string[] one member's, from its first rare one on
---@field last_rare integer its place
---@field rare_subjects table<string, boolean>
---@field rare_paths table<string, boolean>
---@field rare_bytes integer the size of the largest of those files
---@field with_side_files? swarm.disk_steps as if no side file were known

---@class swarm.compaction
---@field is_ordinary table<string, boolean> by subject
---@field is_of_writes table<string, boolean> those of them that are no timer's
---@field is_of_side_file table<string, boolean> by subject; such a step is rare, but begins no compaction
---@field logs swarm.log_files
---@field steps_per_write integer of one member
---@field listener? fun(m: faultline.member, point: string, template: string, path: string)
local compaction = {}
compaction.__index = compaction

-- A rename says nothing if each write has one, and a database also truncates its file to make it grow.
---@type fun(point: string, path: string): string
local function subject_of(point, path)
  if CHANGES_NAME[point] then return point .. " " .. path end
  return path
end

---@return swarm.compaction
function compaction.new()
  local self = setmetatable({
    is_ordinary = {}, is_of_writes = {}, is_of_side_file = {}, logs = log_files.new(), steps_per_write = 0,
  }, compaction)
  local templates = {}
  for _, point in ipairs(POINTS) do
    at(point, { every = 1 }, function(m, event)
      if not self.listener then return end
      local path = event.path or ""
      templates[path] = templates[path] or steps.path_template(path)
      self.listener(m, point, templates[path], path)
    end)
  end
  return self
end

-- A file that each write renames or removes is only temporary.
---@param template string
---@return boolean
function compaction:is_log(template)
  local is_of_writes = self.is_of_writes
  return is_of_writes[template] and not is_of_writes["before:rename " .. template]
    and not is_of_writes["before:remove " .. template]
end

---@alias swarm.file_growth table<string, { size: integer, count: integer }> by path

---@type fun(m: faultline.member, folders: table<string, boolean>, growth: swarm.file_growth)
local function count_growth(m, folders, growth)
  for folder in pairs(folders) do
    for path, stat in pairs(log_files.list(m, folder)) do
      local known = growth[path] or { size = 0, count = 0 }
      if stat.size > known.size then known.count = known.count + 1 end
      known.size, growth[path] = stat.size, known
    end
  end
end

-- Whatever happens during most of these writes is ordinary. A compaction may fall among them too. A log that each write
-- replaces has no step under its own name, and shows only by its growth.
---@param members faultline.member[]
---@param write_count integer
---@param write fun(number: integer)
function compaction:learn_writes(members, write_count, write)
  local counts, step_count, folders, growths = {}, 0, {}, {}
  for _, m in ipairs(members) do folders[m], growths[m] = {}, {} end

  for number = 1, write_count do
    local is_seen = {}
    self.listener = function(m, point, template, path)
      is_seen[subject_of(point, template)], step_count = true, step_count + 1
      if folders[m] and path:find "^/" then folders[m][log_files.folder_of(path)] = true end
    end
    write(number)
    for subject in pairs(is_seen) do counts[subject] = (counts[subject] or 0) + 1 end
    for _, m in ipairs(members) do count_growth(m, folders[m], growths[m]) end
  end
  self.listener, self.steps_per_write = nil, step_count // (write_count * #members)

  for subject, count in pairs(counts) do
    if 2 * count > write_count then
      self.is_ordinary[subject], self.is_of_writes[subject] = true, true
      if subject:find "^before:rename " then self.logs.is_often_replaced = true end
    end
  end
  for _, m in ipairs(members) do
    for path, growth in pairs(growths[m]) do
      if 2 * growth.count > write_count or self:is_log(steps.path_template(path)) then self.logs:add(m, path) end
    end
  end
end

-- Timers change files too.
---@param duration number
function compaction:learn_idle(duration)
  self.listener = function(_, point, path) self.is_ordinary[subject_of(point, path)] = true end
  sleep(duration)
  self.listener = nil
end

---@return swarm.disk_steps
local function new_list() return { last_rare = 0, rare_subjects = {}, rare_paths = {}, rare_bytes = 0 } end

-- A run of equal steps, as of a file's blocks, counts as two.
---@type fun(list: swarm.disk_steps, step: string, is_rare: boolean): boolean
local function add_step(list, step, is_rare)
  if #list == STEP_COUNT_MAX or step == list[#list] and step == list[#list - 1] then return false end
  table.insert(list, step)
  if is_rare then list.last_rare = #list end
  return true
end

-- Takes the sizes of the rare files, which a later step may rename.
---@type fun(m: faultline.member, list: swarm.disk_steps)
function compaction.measure(m, list)
  for path in pairs(list.rare_paths) do
    local stat = m:stat_file(path)
    if stat then list.rare_bytes = math.max(list.rare_bytes, stat.size) end
  end
end

-- Lists each member's steps until `stop`.
---@param members faultline.member[]
---@param on_step? fun(m: faultline.member, place: integer, step: string) runs inside the member's system call
---@return table<faultline.member, swarm.disk_steps>
function compaction:watch(members, on_step)
  local lists = {}
  for _, m in ipairs(members) do
    lists[m] = new_list()
    lists[m].with_side_files = new_list()
  end

  self.listener = function(m, point, template, path)
    local list, subject = lists[m], subject_of(point, template)
    local is_rare = not self.is_ordinary[subject]
    if list and not is_rare and ADDS_BYTES[point] and self:is_log(template) then self.logs:add(m, path) end
    local all = list and list.with_side_files
    if not (all and (is_rare or #all > 0)) then return end

    if #all == 0 then self.logs:have_lost_entries { m } end -- The log is now at its largest.
    local step = point .. " " .. template
    if add_step(all, step, is_rare) and is_rare and path:find "^/" then
      all.rare_subjects[subject], all.rare_paths[path] = true, true
      compaction.measure(m, all)
    end

    local has_begun = #list > 0 or is_rare and not self.is_of_side_file[subject]
    if has_begun and add_step(list, step, is_rare) and on_step then on_step(m, #list, step) end
  end
  return lists
end

function compaction:stop() self.listener = nil end

-- A compaction may end in the files of ordinary writes, so a few steps after the last rare one belong to it.
---@param list swarm.disk_steps
---@return string[]
function compaction:trim(list)
  return { table.unpack(list, 1, math.min(#list, list.last_rare + self.steps_per_write + 1)) }
end

return compaction
