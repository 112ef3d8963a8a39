-- SPDX-License-Identifier: Apache-2.0
-- The scenario that `faultline test` runs: one program on one machine, which must exit with status 0 within the limit.
--
-- Each seed has a list of delays, which is drawn as the parameter `hold`: "locks=4ms,threads=20ms", "api.go:780=2ms" or
-- "none". `--hold` sets that list for all seeds, and reducing a failure shortens it.
local SHARE_OF_SITES, HOLDS_PER_SITE = 0.05, 50
local NAME_BYTES = 80
local USUAL = { locks = "locks=4ms", threads = "threads=20ms", syncs = "syncs=10ms", pauses = "pauses=100ms" }
local UNITS = { us = us, ms = ms, s = s }

declare_param("command", {})
declare_param("directory", {})
declare_param("delays", {})
declare_param("optional_calls", {})
local is_pinned = declare_param("hold", {}) ~= nil

---Words are separated by spaces, and %XX stands for a byte. An empty word is a single %.
---@param text string
---@return string[]
local function split_words(text)
  local words = {}
  for word in text:gmatch "[^ ]+" do
    local decoded = word:gsub("%%(%x%x)", function(digits) return string.char(tonumber(digits, 16)) end)
    table.insert(words, word == "%" and "" or decoded)
  end
  return words
end

---Seed 1 is undisturbed. The others take turns: two with delays of locks and threads, one with syncs, one with pauses.
---@param seed integer
---@return string
local function choose_delays(seed)
  local turns, wanted, scheduling = {}, {}, {}
  for kind in param("delays", "locks,threads,syncs"):gmatch "[^,]+" do
    if not USUAL[kind] and kind ~= "none" then
      error(("--delays: found %q, expected locks, threads, syncs, pauses or none"):format(kind), 0)
    end
    wanted[kind] = USUAL[kind]
  end

  for _, kind in ipairs { "locks", "threads" } do scheduling[#scheduling + 1] = wanted[kind] end
  if #scheduling > 0 then turns = { table.concat(scheduling, ","), table.concat(scheduling, ",") } end
  for _, kind in ipairs { "syncs", "pauses" } do turns[#turns + 1] = wanted[kind] end
  if seed == 1 or #turns == 0 then return "none" end
  return turns[(seed - 2) % #turns + 1]
end

---@param list string
---@return table<string, number> durations by kind or site
local function read_delays(list)
  local delays = {}
  for item in list:gmatch "[^,]+" do
    local name, number, unit = item:match "^(.+)=([%d.]+)(%a+)$"
    local duration = UNITS[unit] and tonumber(number) and tonumber(number) * UNITS[unit]
    if duration and duration > 0 and (USUAL[name] or name:find "%.go:%d+$") then
      delays[name] = duration
    elseif item ~= "none" then
      local expected = "FILE.go:LINE, threads, syncs or pauses with a duration, such as api.go:780=2ms"
      error(("--hold: found %q, expected %s"):format(item, expected), 0)
    end
  end
  return delays
end

---@param app faultline.application
---@param longest number
local function pause_often(app, longest)
  while true do
    sleep(random() * 10 * longest)
    if not app.alive then return end
    app:pause()
    sleep(longest * random(0.1, 1.0))
    app:resume()
  end
end

---Reports name the case after the command, without its folder and the arguments that `go test` adds itself.
---@return string
local function name_case()
  local words = {}
  for word in param("command", "test"):gmatch "[^ ]+" do
    local is_from_go = word:find "^%-test%.paniconexit0" or word:find "^%-test%.timeout=" or word:find "^%-test%.v="
      or word:find "^%-test%.testlogfile="
    if not is_from_go then table.insert(words, #words == 0 and word:match "[^/]*$" or word) end
  end
  return table.concat(words, " "):sub(1, NAME_BYTES)
end

scenario(name_case()) {
  needs = { "processes" },
  seeds = 20,
  cpu = 1, -- Otherwise two snapshots may be taken in the same millisecond.
  limit = param("limit", 15*min),
  intends = not is_pinned and { "idle_fault" } or nil, -- A test need not sync or lock.
  run = function(c)
    local delays = read_delays(param("hold", is_pinned and "" or choose_delays(c:seed())))
    local options = split_words(param("command", ""))
    if #options == 0 then error("found no command; run this with faultline test -- PROGRAM", 0) end
    options.cwd = param("directory", "/")
    options.optional_calls = split_words(param("optional_calls", ""))
    options.thread_delay = delays.threads
    options.exits = { final = "completed" }
    options.is_test = true

    local app = c:app(options)
    for name, duration in pairs(delays) do
      if name == "locks" then
        app:hold_at("*", { share = SHARE_OF_SITES, hold = duration, times = HOLDS_PER_SITE, lasting = true })
      elseif name == "syncs" then
        app:disk { sync = { p50 = duration, p99 = 10 * duration } }
      elseif name == "pauses" then
        spawn(pause_often, app, duration)
      elseif name ~= "threads" then
        app:hold_at(name, { hold = duration, times = HOLDS_PER_SITE, lasting = true })
      end
    end

    while app.alive do sleep(100*ms) end
  end,
}
