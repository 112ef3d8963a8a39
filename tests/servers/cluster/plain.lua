-- Counts the elections of a plain long run, with which to check the estimate of servers/claims/stalls.lua.
-- The page's histogram has only the log's syncs, and already includes their waits for the store. So commits are free
-- here.
scenario "a long time without a fault" { cluster = { commit_interval = 0 }, seeds = 1, run = function(c)
  c:await_healthy()
  local duration = param("hours", 1) * hour
  local load = c:load { mix = { put = 1 }, clients = #c }
  local changes, term, stop = 0, c:await_leader().term, now() + duration
  while now() < stop do
    sleep(0.25*s)
    local leader = c:leader()
    if leader and leader.term ~= term then changes, term = changes + 1, leader.term end
  end

  load:stop()
  record("elections", changes)
  record("needless_elections_per_day", changes * 24*hour / duration)
end }
