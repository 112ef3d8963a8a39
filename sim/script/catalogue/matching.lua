-- SPDX-License-Identifier: Apache-2.0
-- Validates a catalogue of known bugs, lists it, and matches a failed run against it.
local require = ...
local native = require "native"
local damage, queries = require "catalogue.damage", require "catalogue.queries"
local bugs = native.bugs

---@class catalogue.bug
---@field id string
---@field title string
---@field link? string
---@field since? string[]
---@field fixed? string[]
---@field not_seen? string[] releases on which the reproductions hold, if the fix is unknown
---@field symptoms string[]
---@field consequences? string[]
---@field scopes? string[] the kinds of things that `cause` can return as damaged
---@field breaks? string[]
---@field cause? fun(run: table): any
---@field reproductions? string[]
---@field detection? string

local FIELDS = {
  id = "string", title = "string", link = "string", since = "table", fixed = "table", symptoms = "table",
  consequences = "table", breaks = "table", cause = "function", reproductions = "table", detection = "string",
  not_seen = "table", scopes = "table",
}
local VERSION = "^%d+[%d.]*$"
local RESEMBLED_MAX = 4

---Tables record no lines, so this looks for the entry's id in the text.
---@param is_good any
---@param bug any
---@param what string
---@param found any
---@param expected string
local function check(is_good, bug, what, found, expected)
  if is_good then return end
  local offset = type(bug) == "table" and type(bug.id) == "string" and native.text:find(bug.id, 1, true) or 1
  local line = select(2, native.text:sub(1, offset):gsub("\n", "")) + 1
  found = type(found) == "string" and ('"%s"'):format(found) or found == nil and "nothing" or "a " .. type(found)
  error(("%s:%d: %s: found %s, expected %s"):format(native.path, line, what, found, expected), 0)
end

---@param bug catalogue.bug
---@param field string
---@param accepts fun(text: string): any
---@param expected string
local function check_list(bug, field, accepts, expected)
  for index, text in pairs(bug[field] or {}) do
    check(math.type(index) == "integer" and type(text) == "string" and accepts(text), bug, field, text, expected)
  end
end

---@param bug catalogue.bug
local function check_entry(bug)
  check(type(bug) == "table", bug, "entry", bug, "a table")
  for key, value in pairs(bug) do
    check(FIELDS[key], bug, "field", key,
      "id, title, link, since, fixed, not_seen, symptoms, scopes, consequences, breaks, cause, reproductions "
      .. "or detection")
    check(type(value) == FIELDS[key], bug, key, value, "a " .. FIELDS[key])
  end
  check(bug.id and bug.id:find("^[%w#._-]+$") and #bug.id <= 40, bug, "id", bug.id, "1 to 40 letters, digits or #._-")
  check(bug.title and bug.title:find("^[^%c;]+$") and #bug.title <= 100, bug, "title", bug.title,
    "one line of at most 100 bytes, without a semicolon")
  check(bug.symptoms and bug.symptoms[1], bug, "symptoms", nil, "at least one signature")
  for _, field in ipairs { "since", "fixed", "not_seen" } do
    check_list(bug, field, function(text) return text:find(VERSION) end, 'a version such as "3.5.0"')
  end
  if bug.scopes then
    check_list(bug, "scopes", damage.is_scope, "key, lease, watch, member or cluster")
    check(bug.scopes[1], bug, "scopes", nil, "at least one scope")
    check(bug.cause, bug, "cause", nil, "a function that returns the damage, because the entry has scopes")
    check(not bug.consequences, bug, "consequences", bug.consequences, "none, because scopes replace them")
  end
  check_list(bug, "breaks", function(text) return text ~= "" end, "the id of a claim")
  check_list(bug, "reproductions", function(text) return text ~= "" end, "a file name")
  for _, field in ipairs { "symptoms", "consequences" } do
    check_list(bug, field, function(text) return native.checkers[text:match("^(.-): ") or ""] end,
      'a signature such as "lease: lease ended early"')
  end
end

check(type(bugs) == "table", nil, "catalogue", bugs, "the file to return a list of bugs")
local is_taken = {}
for key, bug in pairs(bugs) do
  if key == "version_in_log" then
    check(type(bug) == "string", nil, key, bug, "a Lua pattern")
  elseif key == "independent" then
    check(type(bug) == "table", nil, key, bug, "a list of signatures")
    check_list(bugs, key, function(text) return text:find "^expect: " end, 'a signature that starts with "expect: "')
  else
    check(math.type(key) == "integer" and key >= 1 and key <= #bugs, nil, "field", key,
      "a bug, independent or version_in_log")
    check_entry(bug)
    check(not is_taken[bug.id], bug, "id", bug.id, "one that no other entry has")
    is_taken[bug.id] = true
  end
end

---@param a string
---@param b string
---@return boolean
local function is_before(a, b)
  local left, right = a:gmatch("%d+"), b:gmatch("%d+")
  for _ = 1, math.max(#a, #b) do
    local x, y = tonumber(left() or 0), tonumber(right() or 0)
    if x ~= y then return x < y end
  end
  return false
end

---A change holds for the rest of its release series. The newest release with it also stands for all later series.
---@param releases string[]
---@param version string
---@return string? release the one through which the version has the change
local function inherited(releases, version)
  local newest
  for _, release in ipairs(releases) do
    if release:match("^%d+%.%d+") == version:match("^%d+%.%d+") and not is_before(version, release) then
      return release
    end
    if not newest or is_before(newest, release) then newest = release end
  end
  return newest and not is_before(version, newest) and newest or nil
end

---@param bug catalogue.bug
---@param version string
---@return string? reason nil if the version is affected
local function exemption(bug, version)
  if bug.since and bug.since[1] and not inherited(bug.since, version) then
    return "only since " .. table.concat(bug.since, ", ")
  end
  local fix = inherited(bug.fixed or {}, version)
  if fix then return "fixed in " .. fix end

  local tried = inherited(bug.not_seen or {}, version)
  return tried and "not seen on " .. tried
end

local own_version = native.system:match(" v?(%d+%.[%d.]*%d)")

---@param bug catalogue.bug
---@param versions string[]
---@return string? reason nil if all of them are known to be affected
local function doubt(bug, versions)
  if #versions == 0 and (bug.since or bug.fixed or bug.not_seen) then return "version unknown" end
  for _, version in ipairs(versions) do
    if exemption(bug, version) then return exemption(bug, version) end
  end
end

---@param bug catalogue.bug
---@return string
local function fix_text(bug)
  if bug.fixed and bug.fixed[1] then return "fixed in " .. table.concat(bug.fixed, ", ") end
  if bug.not_seen and bug.not_seen[1] then return "not seen on " .. table.concat(bug.not_seen, ", ") end
  return "no fix released"
end

---@param patterns? string[]
---@return boolean
local function any_matches(patterns)
  for _, pattern in ipairs(patterns or {}) do
    if native.matches(pattern) then return true end
  end
  return false
end

---A run with an upgrade has more versions than the one that it started with.
---@param run table
---@return string[]
local function versions_of(run)
  local versions, is_listed = { own_version }, {}
  for _, line in ipairs(run.events and bugs.version_in_log and run:select("log", bugs.version_in_log) or {}) do
    local version = line.text:match(bugs.version_in_log)
    if not is_listed[version] then versions[#versions + 1], is_listed[version] = version, true end
  end
  return versions
end

---@param bug catalogue.bug
---@param run table
---@param damages catalogue.damage[]
---@return string
local function why_unmatched(bug, run, damages)
  if not bug.cause then return "symptom only" end
  if not run.events then return "run too long to tell" end
  if damages[1] then return "outside its damage" end
  return "cause not seen"
end

---@param bug catalogue.bug
---@param run table
---@param is_affected boolean
---@return any explanation true if the finding follows from the bug's cause; with scopes, the damage that it is about
---@return catalogue.damage[]
local function look_for_cause(bug, run, is_affected)
  if not (run.events and bug.cause) then return false, {} end
  if not bug.scopes then return (run.has_symptom or any_matches(bug.consequences)) and bug.cause(run), {} end
  if not (is_affected or run.has_symptom) then return false, {} end

  local damages = damage.read(bug.cause(run), bug.scopes, function(is_good, ...) check(is_good, bug, ...) end)
  for _, one in ipairs(damages) do
    if native.explains(one) then return one, damages end
  end
  return false, damages
end

---@type fun(a: { order: integer }, b: { order: integer }): boolean
local function is_earlier(a, b) return a.order < b.order end

local catalogue = {}

---@param run table
---@param facts table[]
function catalogue.identify(run, facts)
  if run.events then queries.add(run, facts) end
  local versions, matches, resembled = versions_of(run), {}, {}
  for index, bug in ipairs(bugs) do
    local has_symptom, reason = any_matches(bug.symptoms), doubt(bug, versions)
    run.has_symptom = has_symptom
    native.renew_budget()
    local has_cause, damages = look_for_cause(bug, run, not reason)
    if has_cause and not reason then
      -- A bug that is known to have this symptom names the finding before one that only may have led to it.
      local order = (bug.scopes and not has_symptom and #bugs or 0) + index
      matches[#matches + 1] = { bug = bug, damage = bug.scopes and has_cause, order = order }
      for _, one in ipairs(damages) do native.add_damage(one) end
    elseif has_symptom or has_cause then
      local rank = (has_cause and 0 or 2) + (reason and 1 or 0)
      reason = reason or why_unmatched(bug, run, damages)
      resembled[#resembled + 1] = { order = rank * #bugs + index, text = ("%s (%s)"):format(bug.id, reason) }
    end
  end

  table.sort(matches, is_earlier)
  if #matches > 0 then
    local other_ids = {}
    for i = 2, #matches do
      local other = matches[i].bug
      other_ids[i - 1] = other.id
      native.add_match(other.id, other.title, fix_text(other), matches[i].damage)
    end

    local bug = matches[1].bug
    return native.set_bug(bug.id, bug.title, fix_text(bug), table.concat(other_ids, ", "), matches[1].damage)
  end

  table.sort(resembled, is_earlier)
  local texts = {}
  for i = 1, math.min(#resembled, RESEMBLED_MAX) do texts[i] = resembled[i].text end
  local rest = #resembled > #texts and (" and %d more"):format(#resembled - #texts) or ""
  if #texts > 0 then native.set_resembles(table.concat(texts, ", ") .. rest) end
end

---@param patterns? string[]
---@return integer bits
local function checkers_of(patterns)
  local bits = 0
  for _, pattern in ipairs(patterns or {}) do bits = bits | native.checkers[pattern:match "^(.-): "] end
  return bits
end

---@return string? pattern
function catalogue.find_independent()
  for _, pattern in ipairs(bugs.independent or {}) do
    if native.matches(pattern) then return pattern end
  end
end

function catalogue.export()
  for _, bug in ipairs(bugs) do
    if not (own_version and exemption(bug, own_version)) then
      local checkers = bug.scopes and 0 or checkers_of(bug.symptoms) | checkers_of(bug.consequences)
      native.add_bug(bug.id, bug.title, fix_text(bug), bug.link or "", checkers, table.unpack(bug.breaks or {}))
    end
  end
end

---@return string
function catalogue.list()
  local affecting, others = {}, {}
  for _, bug in ipairs(bugs) do
    local reason = own_version and exemption(bug, own_version)
    local list = reason and others or affecting
    local link = not reason and bug.link and "    " .. bug.link .. "\n" or ""
    list[#list + 1] = ("  %s: %s (%s)\n%s"):format(bug.id, bug.title, reason or fix_text(bug), link)
  end
  local heading = own_version and "known bugs that affect %s: %d\n"
    or "known bugs of %s, whose version is unknown: %d\n"
  return heading:format(native.system, #affecting) .. table.concat(affecting)
    .. (#others > 0 and ("known bugs that do not: %d\n"):format(#others) or "") .. table.concat(others)
end

---@return string
function catalogue.tabulate()
  local folder = native.path:match("([^/]+)/[^/]*$") or "."
  local rows = {
    "| Bug | Title | Since | Fixed in | Reproduction | Identified | Fuzzed in |\n|---|---|---|---|---|---|---|\n",
  }
  for _, bug in ipairs(bugs) do
    local link = bug.link and (bug.link:find("://") and bug.link or folder .. "/" .. bug.link)
    local cells = {
      link and ("[%s](%s)"):format(bug.id, link) or bug.id, bug.title, table.concat(bug.since or {}, ", "),
      bug.not_seen and fix_text(bug) or table.concat(bug.fixed or {}, ", "),
      bug.reproductions and "`" .. table.concat(bug.reproductions, "`, `") .. "`" or "",
      bug.cause and "yes" or "no", bug.detection or "",
    }
    for i, cell in ipairs(cells) do cells[i] = cell:gsub("[|<]", "\\%0") end
    rows[#rows + 1] = "| " .. table.concat(cells, " | ") .. " |\n"
  end
  return table.concat(rows)
end

return catalogue
