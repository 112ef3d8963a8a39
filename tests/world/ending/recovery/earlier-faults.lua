scenario "a member breaks between two other faults" { run = function(c)
  c:network { latency = 5*ms }
  c:await_healthy()
  for _, m in ipairs(c:members()) do expect(c:client { endpoints = m }:put("k", "v")) end
  c[3]:crash()
  c[3]:restart()
  sleep(1*s)
  c:measure_failure(function()
    c[2]:pause()
    sleep(1*s)
    c[2]:resume()
  end)
end }
