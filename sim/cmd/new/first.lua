-- An acknowledged write survives a leader crash. This fails until the core elects a leader.
scenario "a first write outlives its leader" {
  seeds = 20, limit = 10*min,
  cluster = { members = 3 },
  run = function(c)
    local leader = c:await_leader { within = 30*s }
    local cli = c:client()
    expect(cli:put("answer", "42"))
    leader:crash()
    c:await_leader { other_than = leader, within = 30*s }
    expect(cli:get("answer") == "42", "the acknowledged write is readable")
  end,
}
