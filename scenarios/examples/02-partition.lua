-- A partition names its sides; a client stands where it is named, else it reaches all.
scenario "example: the smaller side of a partition stands still" {
  tags = { "example" }, seeds = 20,
  cluster = { members = 5 },
  run = function(c)
    c:await_healthy { within = 10*s }
    local few, many = c:client { timeout = 2*s }, c:client()
    local minority, majority = c:minority(), c:majority()
    minority[#minority + 1], majority[#majority + 1] = few, many
    c:partition(minority, majority)

    -- A write that times out may still commit after healing, so it gets a key of its own.
    local revision, err = few:put("other", "few")
    expect(not revision, "a minority commits nothing")
    note("the minority says " .. err.code)
    expect(many:put("k", "many"), "the majority accepts writes")

    c:heal()
    eventually(function() return few:get("k") == "many" end, { within = 10*s })
  end,
}
