local function round_trip(c, site, member)
  local cli = c:client { endpoints = member, site = site }
  expect(cli:put("k", "v"))
  sleep(1*s)
  local sent = now()
  expect(cli:get("k", { serializable = true }))
  return now() - sent
end

scenario "sites are topology" {
  seeds = 1, sites = { ["us-east"] = 2, eu = 1, office = 0 },
  network = { rtt = { within = 2*ms, ["us-east-eu"] = 80*ms, between = 20*ms } },
  run = function(c)
    c:await_healthy()
    expect(#c == 3 and c[1].site == "eu" and c[3].site == "us-east")
    c:heal()
    expect(round_trip(c, nil, c[1]) < 4*ms)
    expect(math.abs(round_trip(c, "eu", c[2]) - 80*ms) < 2*ms)
    expect(math.abs(round_trip(c, "office", c[2]) - 20*ms) < 2*ms)

    sleep(5*s)
    local old = c:followers()[2]
    old:crash()
    expect(c:replace_member(old).site == old.site)
  end,
}
