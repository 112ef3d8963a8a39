-- The start of the Raft paper's figure 8, as shrink reduces it. No later leader replaces the entries, so no client
-- notices.
scenario "copies of an older term's entries" { seeds = 60, intends = { "expired_wait" }, run = function(c)
  c:demand { rule = "commit of an older term's entry" }
  c:await_healthy()
  local first, b, pivot = c:await_leader(), table.unpack(c:followers())
  c:turn({ first }, { steps = 0 })
  local client = c:client { endpoints = first }
  for i = 1, 12 do
    client:async("put", "key" .. i, "value-of-" .. 100 + i)
    sleep(3*ms)
  end

  c:turn({ b, pivot }, { pause = true, slow = true, lose = true, steps = 1 })
  sleep(20*ms)
  c:turn({ first, pivot }, { pause = true, slow = true, lose = true })
  sleep(E)
end }
