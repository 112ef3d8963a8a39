scenario "the answer" { seeds = 1, run = function(c)
  c:await_healthy()
  expect(c:client():get("k") == "left", "another answer")
end }
