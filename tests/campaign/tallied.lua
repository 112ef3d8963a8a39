-- Its assertion is about a number of its own, so no schedule reproduces it. Only the two pauses matter.
scenario "a majority is paused" { run = function(c)
  c:await_healthy()
  local cli, count = c:client(), 0
  for n = 1, 9 do
    if n == 3 then c[1]:pause() elseif n == 7 then c[2]:pause() else c[3]:clock { jump = n*s } end
  end
  for _ = 1, 5 do
    if cli:put("k", "v") then count = count + 1 end
  end
  expect(count > 0, "a write succeeds")
end }
