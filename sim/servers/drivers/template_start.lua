-- SPDX-License-Identifier: Apache-2.0
-- Starts members from the template `start`, and finds the host files that it names.
--
-- A member runs in /data, so a word that names a file beside the driver is replaced with its path under /app. That is
-- decided once, when the driver is opened, and runs get it as `learned.paths`.
local require = ...
local native = require "native"
local check = require "drivers.check"
local template = require "drivers.template"
local shared = native.shared
local learned = shared.learned
local assert = native.assert
local start = {}

local MEMBERS_MAX = 16
local CODE_EXTENSIONS = " py js mjs cjs rb pl sh lua php jar "

---@type template.text, template.text?, template.text?
local command, join, added
---@type table<string, template.text>, table<string, template.text>
local environment, files = {}, {}

---@type fun(m: table, is_joining: boolean): string[], table<string, string>
local function words_of(m, is_joining)
  assert(join or not is_joining, "a member joins only by the template `join`")
  local text = template.fill(command, m, { join = is_joining and template.fill(join, m) or "" })
  if added and m.mode == "join" then text = text .. " " .. template.fill(added, m) end
  return template.split_command(check.at("start"), text)
end

---@type fun(word: string): string, string
local function split_option(word)
  local option, value = word:match("^(%-[%w_.-]+=)(.*)")
  return option or "", value or word
end

---@type fun(m: table): boolean
function start.is_joining(m)
  local mode = join and select(2, native.membership(m.id))
  return mode == "join" or mode ~= nil and mode ~= "restart" and m.id > 1
end

---A member that is added later finds a cluster that runs, perhaps without m1.
---@type fun(m: table): boolean
function start.awaits_founder(m) return start.is_joining(m) and select(2, native.membership(m.id)) ~= "join" end

---@type fun(m: table): table
local function build_command(m)
  for path, parts in pairs(files) do
    write_file(path:find("^/") and path or "/data/" .. path, template.fill(parts, m))
  end

  local words, variables = words_of(m, start.is_joining(m))
  for i = 2, #words do
    local option, value = split_option(words[i])
    words[i] = option .. (learned.paths[value] or value)
  end

  -- Python would keep its log in a buffer. A node of Maelstrom must flush its messages itself.
  words.env = { PYTHONUNBUFFERED = not shared.is_maelstrom and "1" or nil, PYTHONPATH = "/app" }
  for name, parts in pairs(environment) do variables[name] = template.fill(parts, m) end
  for name, value in pairs(variables) do words.env[name] = learned.paths[value] or value end
  return words
end

---@return boolean # whether a member is told how many members there are, or which
function start.depends_on_size()
  local of_three, of_five, values = template.sample_members(3)[1], template.sample_members(5)[1], { join = "" }
  for _, texts in ipairs { { command }, environment, files } do
    for _, parts in pairs(texts) do
      if template.fill(parts, of_three, values) ~= template.fill(parts, of_five, values) then return true end
    end
  end
  return false
end

---@type fun(path: string): string?
local function code_extension(path)
  local extension = path:match("%.(%w+)$")
  return extension and CODE_EXTENSIONS:find(" " .. extension .. " ", 1, true) and extension or nil
end

---@type table<string, string> the host folder of each name in /app that the command has
local owners = {}
---@type table<string, string> by host folder, for those that cannot share /app
local places = {}
local place_count = 1

---Files of one name from several folders, such as ../m{id}/node.conf, get /app, /app2 and so on.
---@type fun(folder: string, name: string): string
local function place_for(folder, name)
  if not places[folder] and (owners[name] or folder) ~= folder then
    place_count = place_count + 1
    places[folder] = "/app" .. place_count
  end
  if places[folder] then return places[folder] end
  owners[name] = folder
  return "/app"
end

---Mounts single files rather than the folder, in which a new report would change what a seed runs.
---@type fun(path: string)
local function mount_file(path)
  local is_outside = path:find("^/") or path:find("%.%./")
  local folder, inside = ".", path:gsub("^%./", "")
  if is_outside then folder, inside = path:match("^(.*/)(.*)") end

  local place = place_for(folder, inside)
  if code_extension(path) then native.add_code(folder, code_extension(path), place) end
  assert(place ~= "/app" or owners[inside] == folder, "a name in /app has one host folder")
  learned.paths[path] = place .. "/" .. inside
  native.add_mount(learned.paths[path], path)
end

---@param replacement? string the host path of the program, if --server-binary has replaced it
function start.mount_files(replacement)
  local is_seen = {}
  for _, m in ipairs(template.sample_members(MEMBERS_MAX)) do
    local words, variables = words_of(m, join ~= nil)
    words[1] = replacement or words[1]
    if m.id == 1 and words[1]:find("python[%d.]*$") and not code_extension(words[2] or "") then
      native.add_code(".", "py", "/app") -- As for `python3 -m package`.
    end
    for _, value in pairs(variables) do table.insert(words, value) end
    for _, parts in pairs(environment) do table.insert(words, template.fill(parts, m)) end

    for i, word in ipairs(words) do
      local _, path = split_option(word)
      local is_written = files[path] or files[path:gsub("^%./", "")]
      local may_be_input = code_extension(path) or i > 1 and path:find("^%.%.?/")
      if may_be_input and not (is_seen[path] or is_written) and native.is_file(path) then mount_file(path) end
      is_seen[path] = true
    end
  end
end

---@type fun(driver: table, field: string, out: table<string, template.text>)
local function parse_map(driver, field, out)
  for name, text in pairs(driver[field] or {}) do
    check.that(type(name) == "string", check.at(field), text, '{ NAME = "text" }')
    out[name] = template.parse(check.at(field), check.text(check.at(field), text))
  end
end

---Replaces the driver's string with a function, and lists its program first.
---@param driver table
---@return string name of the server
function start.install(driver)
  local has_slot = driver.start:find("{join}", 1, true)
  check.that(driver.join or not has_slot, check.at("start"), "{join}", "the field `join` as well")
  check.that(has_slot or not driver.join, check.at("join"), driver.start, "a start command with {join}")
  command = template.parse(check.at("start"), driver.start, "join")
  join = driver.join and template.parse(check.at("join"), driver.join)
  added = driver.added and template.parse(check.at("added"), driver.added)
  parse_map(driver, "env", environment)
  parse_map(driver, "files", files)

  local words = words_of(template.sample_members(3)[1], join ~= nil)
  local programs = { words[1] }
  for _, path in ipairs(driver.programs or {}) do
    if path == words[1] or tostring(path):match("[^/]*$") == words[1] then
      programs[1] = path
    else
      table.insert(programs, path)
    end
  end
  driver.start, driver.programs, shared.is_template.start = build_command, programs, true
  return code_extension(words[2] or "") and words[2] or words[1]
end

return start
