-- An alarm is stored under its own encoding, which is empty for the type NONE and the member 0. The database refuses
-- an empty key, and every member that applies the request exits.
scenario "an alarm without a type and a member is raised" {
  seeds = 4, cluster = { members = 1 },
  run = function(c)
    c:await_healthy()
    c:http("POST", c:endpoints() .. "/v3/maintenance/alarm", { json = { action = "ACTIVATE" } })
    expect(c:client():put("k", "v"))
  end,
}
