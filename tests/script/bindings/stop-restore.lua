scenario "a stopped cluster is restored" { run = function(c)
  c:await_healthy()
  expect(c:client():put("k", "v"))
  c:await_converged()
  local backup = c:backup(c[1])
  for _, m in ipairs(c:members()) do m:stop() end
  local members = c:restore(backup)
  expect(c:client { endpoints = members }:get("k") == "v")
  expect(#c == 3, "the same machines are restored")
end }
