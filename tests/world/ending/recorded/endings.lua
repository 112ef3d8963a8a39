-- One scenario for each way in which a run on the built-in core can end.
local function write(c)
  c:await_healthy()
  expect(c:client():put("a", "1"))
end

scenario "a quiet cluster" { run = write }

scenario "faults remain for the healing" { run = function(c)
  write(c)
  c:isolate(c:await_leader())
  sleep(100*ms)
  c[2]:crash()
  c[3]:disk { sync = 50*ms }
  sleep(3*s)
end }

scenario "an assertion fails under faults" { run = function(c)
  write(c)
  local old = c:await_leader()
  c:isolate(old)
  c:await_leader { other_than = old }
  expect(c:client { endpoints = old }:put("a", "2"))
end }

scenario "a wait times out" { run = function(c)
  write(c)
  c[1]:power_off()
  c[2]:pause()
  c:await_healthy { within = 5*s }
end }

scenario "the quorum is lost for good" { run = function(c)
  write(c)
  for number = 1, 2 do
    c[number]:crash()
    c[number]:wipe()
  end
end }

scenario "no write succeeds" { run = function(c)
  c:await_healthy()
  c:client():put("", "v")
end }

scenario "a restore drops a write" { run = function(c)
  write(c)
  c:await_converged()
  local backup = c:backup(c[1])
  c:isolate(c[1])
  sleep(5*s)
  expect(c:client { endpoints = { 2 } }:put("b", "2"))

  for number = 1, 3 do c[number]:crash() end
  c[2]:wipe()
  c[3]:wipe()
  c:heal()
  c:restore(backup)
  sleep(5*s)
end }

scenario "the script never returns" { run = function(c)
  write(c)
  while true do sleep(100*s) end
end }

scenario "the script has an error" { run = function(c)
  write(c)
  error("broken")
end }
