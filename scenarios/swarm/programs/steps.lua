-- The steps of a real server's recoveries: its log lines, and the changes of its disk that --exhaust also counts. A
-- step is a template without numbers, so that the next recovery has it too. Steps of ordinary work are left out, unless
-- they change the disk first, or right after a rare one: a recovery mostly writes to the same files as ordinary work.

local kit = require "toolkit"

local steps = {}

local DISK_POINTS = { "before:append", "before:write", "before:sync", "before:rename", "after:rename", "after:remove" }
local NATIVE_POINTS = { "before:sync" } -- A native machine holds no other call.
local BURST = 0.5*ms -- Lines that follow each other this closely, as in a banner, are one step.
local SEQUEL_GAP, SEQUEL_COUNT_MAX = 10*ms, 8 -- A sequel is an ordinary change that follows a rare step.
local LATER_COUNT_MAX = 3 -- Threads reorder steps, so one has been skipped only after so many later ones.
local LINE_BYTES_MAX, PATH_BYTES_MAX, STEP_COUNT_MAX = 60, 60, 200

---@type fun(m: faultline.member, step: string, is_line: boolean)?
local listener
---@type table<string, boolean> by name, the members whose lines are read; by template, the steps of ordinary work
local is_watched, is_ordinary = {}, {}

---@param line string
---@return string
function steps.line_template(line)
  local text = line:match '^%s*{.-"msg"%s*:%s*"(.-)"' or line:match '^%s*{.-"message"%s*:%s*"(.-)"' or line
  for _, variable in ipairs { "%b[]", '%b""', "%b''", "%b{}", "%S*%d%S*" } do text = text:gsub(variable, " ") end
  local words = {}
  for word in text:gmatch "%a[%a_.-]*" do words[#words + 1] = word end
  return ("log " .. table.concat(words, " ")):sub(1, LINE_BYTES_MAX)
end

---@param step string
---@return boolean
function steps.is_line(step) return step:find("^log ") ~= nil end

---@param path string
---@return string
function steps.path_template(path) return (path:gsub("[^/.]*%d[^/.]*", "N"):sub(-PATH_BYTES_MAX)) end

-- `shrink` copies a callback of m:on with all that it can reach, but not a metatable. It records each strike as an
-- action anyway, so the relay keeps the whole fuzzer out of the reduced scenario.
local relay = setmetatable({}, { __index = {
  pass_on = function(m, line)
    if listener then listener(m, steps.line_template(line), true) end
  end,
} })

-- Call it again once a member has been added.
---@param c faultline.cluster
local function watch_lines(c)
  for _, m in ipairs(c:members()) do
    if not is_watched[m.name] then
      is_watched[m.name] = true
      m:on("^(.+)$", function(member, line)
        if relay.pass_on then relay.pass_on(member, line) end
      end)
    end
  end
end

---@class swarm.episode one recovery
---@field subjects? faultline.member[] the members whose steps count; nil: all
---@field begin function
---@field is_done fun(): any
---@field within number

---@param c faultline.cluster
---@param episode swarm.episode
---@param hear fun(m: faultline.member, step: string, is_line: boolean)
---@param is_over fun(): any
local function follow(c, episode, hear, is_over)
  local is_subject, latest = {}, {}
  for _, m in ipairs(episode.subjects or {}) do is_subject[m.name] = true end
  listener = function(m, step, is_line)
    if episode.subjects and not is_subject[m.name] then return end
    latest[m.name] = latest[m.name] or { step = "its beginning", time = math.huge, sequel_count = 0 }
    local rare = latest[m.name]
    if not is_ordinary[step] then
      latest[m.name] = { step = step, time = now(), sequel_count = 0 }
      hear(m, step, is_line)
    elseif rare and not is_line and now() - rare.time < SEQUEL_GAP and rare.sequel_count < SEQUEL_COUNT_MAX then
      rare.time, rare.sequel_count = now(), rare.sequel_count + 1
      hear(m, ("%s, after %s"):format(step, rare.step), false)
    end
  end
  episode.begin()
  kit.await(episode.within, function()
    watch_lines(c)
    return is_over() or episode.is_done()
  end)
  kit.await(E / 4, is_over) -- A server may finish its recovery after it has begun to serve.
  listener = nil
end

-- Begins to watch the members, and takes all that they do meanwhile for ordinary work.
---@param c faultline.cluster
---@param work function
function steps.ignore(c, work)
  watch_lines(c)
  for _, point in ipairs(offers("native") and NATIVE_POINTS or DISK_POINTS) do
    at(point, { every = 1 }, function(m, event)
      if listener then listener(m, point .. " " .. steps.path_template(event.path or ""), false) end
    end)
  end
  listener = function(_, step) is_ordinary[step] = true end
  work()
  listener = nil
end

-- Lets the recovery finish.
---@param c faultline.cluster
---@param episode swarm.episode
---@return string[] # its steps, in order
function steps.learn(c, episode)
  local list, is_listed, last_line = {}, {}, {}
  follow(c, episode, function(m, step, is_line)
    if is_listed[step] or #list == STEP_COUNT_MAX then return end
    local is_in_burst = is_line and last_line.member == m and now() - last_line.time < BURST
    is_listed[step], last_line = true, is_line and { member = m, time = now() } or {}
    list[is_in_burst and #list or #list + 1] = step
  end, function() return false end)
  return list
end

-- Calls `strike` when a member reaches a random one of the steps. If it skips that one, a later one stands in.
---@param c faultline.cluster
---@param episode swarm.episode
---@param list string[] not empty
---@param strike fun(m: faultline.member, step: string) it may run inside the member's system call, and must not wait
---@return faultline.member? victim
function steps.interrupt(c, episode, list, strike)
  local places, wanted, later_count, victim = {}, kit.deal("steps", #list), 0, nil
  for place, step in ipairs(list) do places[step] = place end
  local skips = choose { 0, 0, 0, 1 } -- A step may occur several times, as for each of a server's files.
  follow(c, episode, function(m, step)
    local place = places[step] or 0
    if victim or place < wanted or not m.alive then return end
    if place > wanted then later_count = later_count + 1 else skips = skips - 1 end
    if skips >= 0 and later_count < LATER_COUNT_MAX then return end
    victim = m
    strike(m, step)
  end, function() return victim end)
  return victim
end

return steps
