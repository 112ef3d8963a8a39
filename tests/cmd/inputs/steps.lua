-- The put fails only if the sole member crashes while it is in flight.
scenario "one put" { cluster = { members = 1 }, run = function(c)
  c:await_leader()
  expect(c:client { timeout = 500*ms }:put("k", "v"), "the put fails")
end }
