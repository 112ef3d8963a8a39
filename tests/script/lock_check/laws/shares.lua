-- The share of work, on generated programs: chance is no finding, and a lasting loss is one.
-- test: sh ROOT/tests/harness/lua_laws/run.sh PROGRAM sim/script/lock_check FILE
local law = require "law"
local is, that = law.is, law.that
local WITHIN = 300

-- Each returns a function that draws the time to the next success.
local PACES = {
  regular = function() local pace = random(0.2, 4.0) return function() return pace end end,
  poisson = function() return function() return -math.log(1 - random()) end end,
  pausing = function()
    local chance, pause = random(0.01, 0.2), random(3.0, 60.0)
    return function() return random() < chance and random(0.0, pause) or 0.5 end
  end,
  bursts = function()
    local size, pause, count = random(3, 60), random(5.0, 100.0), 0
    return function()
      count = count + 1
      return count % size == 0 and pause * random(0.5, 1.5) or 0.05
    end
  end,
  heavy_tail = function() return function() return math.min(0.3 / (1 - random()) ^ 0.8, 100) end end,
}

-- Follows client_verdict.lua. Returns whether that reports a loss, and how long the fault lasted.
local function finds_loss(next_pause, is_lost)
  local time, due, is_faulty, count = 0, 0, false, 0
  local share = law.modules({}, { now = function() return time end }) "lock_check.share"
  local meter = { enough = 0.85, slack = 1 }
  function meter.observe(duration)
    local work = 0
    time = time + duration
    while due < time do
      due, count = due + next_pause(), count + 1
      if not (is_faulty and is_lost(count)) then work = work + 1 end
    end
    return work
  end

  local usual = share.measure(meter, 0)
  local sample, began = share.new_sample(usual.window), time
  is_faulty = true
  share.add_window(meter, sample)
  if share.await(meter, sample, usual.rate, began + WITHIN, WITHIN) then return false, time - began end

  local length = time - began
  is_faulty = false
  local healthy = share.sample_health(meter, usual.window)
  local is_low = share.rate_of(sample) < meter.enough * share.rate_of(healthy)
  return is_low and share.is_significant(sample, healthy, 1), length
end

local function count_findings(pace, programs, is_lost)
  local count = 0
  for _ = 1, programs do
    if finds_loss(PACES[pace](), is_lost) then count = count + 1 end
    sleep(1*us) -- A scenario has a limit on its instructions between two waits.
  end
  return law.given(count)
end

local function never() return false end

law.each("chance is hardly ever a finding", { { "regular", "poisson", "pausing", "bursts", "heavy_tail" } },
  function(pace) that(count_findings(pace, param("programs", 100), never) <= 1, "at most one is found") end)

law.times("a regular program needs one window", 20, function()
  local is_found, length = finds_loss(PACES.regular(), never)
  that(not is_found and length <= 55, "the fault ends soon")
end)

law.each("a regular program that loses every nth request is found", { { 2, 3 } }, function(n)
  is(30, count_findings("regular", 30, function(count) return count % n == 0 end))
end)

law.each("so is nearly every one that loses half of them at random", { { "regular", "poisson" } }, function(pace)
  that(count_findings(pace, 40, function() return random() < 0.5 end) >= 26, "most are found")
end)
