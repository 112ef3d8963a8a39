scenario "the page gives the latencies and the size" { seeds = 1, cluster = { members = 1 }, run = function(c)
  c:await_healthy()
  local cli = c:client()
  expect(cli:put("k", "v") and cluster_description().data == 2*MiB)

  local sent = now()
  expect(cli:get("k", { serializable = true }))
  expect(now() - sent < 1*ms) -- Only the links of the distant peer are slow.
  expect(cluster_description().network.rtt["m1-m3"] > 12*ms and cluster_description().network.rtt["m1-m3"] < 27*ms)

  sent = now()
  expect(cli:put("k", "w"))
  expect(now() - sent > 32*ms)
end }
