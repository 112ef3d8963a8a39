local function reported_goroutines(c, member)
  return tonumber(c:http("GET", c:endpoints { member } .. "/metrics").body:match "\ngo_goroutines (%d+)")
end

scenario "the counts of resources follow a server's connections" {
  cluster = { members = 1 }, seeds = 1,
  run = function(c)
    c:await_healthy()
    local member, clients = c[1], {}
    local reported = reported_goroutines(c, member)
    sleep(1*s)
    local descriptors, goroutines, written = member.descriptors, member.goroutines, c:cost().disk_bytes
    for i = 1, 10 do
      clients[i] = c:client()
      expect(clients[i]:put("k", ("v"):rep(10000)))
    end
    sleep(1*s)
    expect(member.threads > 1)
    expect(c:cost().disk_bytes - written >= 2 * 10 * 10000, "each value is in the log and in the database")
    expect(member.descriptors == descriptors + 10)
    local gained = member.goroutines - goroutines
    expect(gained >= 10 and math.abs(gained - (reported_goroutines(c, member) - reported)) <= 5)
    for _, client in ipairs(clients) do client:disconnect() end
    sleep(1*s)
    expect(member.descriptors == descriptors and member.goroutines <= goroutines + 5)
    member:crash()
    expect(member.descriptors == nil and member.threads == nil and member.goroutines == nil)
  end,
}
