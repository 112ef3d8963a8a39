-- SPDX-License-Identifier: Apache-2.0
-- test (sanitized): BUILD/tests/finding_rig FILE
-- finding_rig delays.lua: however messages are delayed, reordered, repeated or lost, the rules blame no correct member.
-- A member with a mistake is blamed by the right rule, and none of its victims is.
local folder = (...):gsub("[^/]*$", "")
package.path = folder .. "?.lua;" .. folder .. "../../check/finding/rig/?.lua"
local model = require "model"
local shown = require "shown"

local FIRST_SEED = tonumber(os.getenv("FAULTLINE_LAW_SEED") or "1") % 1000000 * 100000
local SCALE = os.getenv("FAULTLINE_DEEP") == "1" and 40 or 1
local SOUND_COUNT, MISTAKEN_COUNT, TRIES_MAX, STEP_COUNT = 100 * SCALE, SCALE, 3000 * SCALE, 4000

-- Each with its rule. Another may come first if the messages look the same.
local MISTAKES = {
  { "votes twice", "double vote" },
  { "forgets its vote", "vote forgotten" },
  { "votes by length", "vote for a stale log" },
  { "counts old votes", "elected without a quorum" },
  { "follows old leaders", "deposed leader followed" },
  { "ignores the previous term", "entry without its predecessor" },
  { "always truncates", "entries deleted" },
  { "forgets entries", "entries forgotten" },
  { "counts a copy too many", "commit without a quorum" },
  { "commits older terms", "commit of an older term's entry" },
  { "answers early", "reply before the commit" },
}

local failure_count = 0

local function fail(seed, text)
  failure_count = failure_count + 1
  io.stderr:write(("seed %d: %s\n"):format(seed, text))
end

local function check_sound_members()
  local committing_count = 0
  for seed = FIRST_SEED, FIRST_SEED + SOUND_COUNT - 1 do
    committing_count = committing_count + math.min(1, model.run(seed, nil, STEP_COUNT))
    local _, sentence = shown.conclude()
    if sentence then fail(seed, "a sound cluster: " .. sentence) end
  end
  if 2 * committing_count < SOUND_COUNT then fail(FIRST_SEED, "most sound clusters committed nothing") end
end

local function check_mistake(mistake)
  local usual_count = 0
  for seed = FIRST_SEED, FIRST_SEED + TRIES_MAX - 1 do
    model.run(seed, mistake[1], STEP_COUNT)
    local _, sentence, rule, member, others = shown.conclude()
    if sentence and (member ~= 1 or others:find("%(m[^1]")) then
      fail(seed, ("m1 %s, but another member is blamed: %s; %s"):format(mistake[1], sentence, others))
    end

    usual_count = usual_count + (rule == mistake[2] and 1 or 0)
    if usual_count == MISTAKEN_COUNT then return end
  end
  fail(FIRST_SEED, ("m1 %s, and only %d runs named that"):format(mistake[1], usual_count))
end

-- A broken server may send any numbers, in any order.
local function send_nonsense(seed)
  math.randomseed(seed)
  shown.boot(3)
  local function draw_log()
    local log = {}
    for index = 1, math.random(0, 6) do log[index] = math.random(0, 4) end
    return log
  end

  local requests = {}
  for _ = 1, 100 do
    local from, term, log, kind = math.random(3), math.random(5), draw_log(), math.random(7)
    local to, request = (from + math.random(0, 1)) % 3 + 1, requests[math.random(#requests + 1)]
    if kind <= 2 then
      table.insert(requests, shown.arrive(shown.append(from, to, term, log, math.random(0, #log), math.random(0, 7))))
    elseif kind == 3 then
      table.insert(requests, shown.arrive(shown.ask(from, to, term, log)))
    elseif kind <= 5 and request then
      shown.arrive(shown.answer(request, ({ "accepted", "refused", "uncertain" })[math.random(3)], term))
    elseif kind == 6 then
      shown.arrive(shown.other(({ "unknown", "snapshot" })[math.random(2)], from, to, term, log))
    elseif math.random(3) == 1 then
      shown.restart(from, { has_lost_state = math.random(2) == 1, cluster_id = math.random(20) // 20 + 1 })
    end
  end
  shown.conclude()
end

for seed = FIRST_SEED, FIRST_SEED + 5 * SOUND_COUNT - 1 do send_nonsense(seed) end
check_sound_members()
for _, mistake in ipairs(MISTAKES) do check_mistake(mistake) end
if failure_count > 0 then error(failure_count .. " runs failed", 0) end
