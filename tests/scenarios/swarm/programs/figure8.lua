-- The Raft paper's figure 8. One client sends the whole backlog, which is longer than one message of the server.
scenario "figure 8" { seeds = 4, run = function(c)
  c:await_healthy()
  local a, b, pivot = c:leader(), table.unpack(c:followers())
  local client, step = c:client { endpoints = a, redirects = false }, param("step", "sync")
  c:turn({ a }, { steps = 0 })
  for i = 1, 12 do
    client:async("put", "key" .. i, "value-of-" .. 100 + i)
    sleep(3*ms)
  end

  c:turn({ b, pivot }, { steps = 1, step = step, slow = true, lose = true, pause = true })
  sleep(20*ms)
  c:turn({ a, pivot }, { steps = param("steps", 2), step = step, slow = true, lose = true, pause = true })
  sleep(20*ms)
  expect(c:turn({ b, pivot }, { slow = true, lose = true, read = "key1" }))
  c:heal()
end }
