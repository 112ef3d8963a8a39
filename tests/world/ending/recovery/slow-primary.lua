-- The followers wait 0.2 s for the primary, so they cannot write while its disk is this slow.
scenario "the primary's disk stays slow" { run = function(c)
  c:await_healthy()
  for _, m in ipairs(c:members()) do expect(c:client { endpoints = m }:put("k", "v")) end
  c[1]:disk { sync = 300*ms }
end }
