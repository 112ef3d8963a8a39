-- A delay or a loss on all that one machine sends or receives. Serializable reads use only the link to the client.

---@param c faultline.cluster
---@param m faultline.member
---@param metric string?
---@return faultline.load
local function read_from(c, m, metric)
  return c:load { clients = 2, rate = 20, mix = { get = 1 }, serializable = true, endpoints = m, record = metric }
end

for _, side in ipairs { "on", "to" } do
  scenario("a delay reaches earlier and later clients: " .. side) { seeds = 1, run = function(c)
    c:await_healthy()
    local victim, other = table.unpack(c:followers())
    local earlier, cli = read_from(c, victim), c:client { endpoints = victim }
    local delay = c:inject("late", { [side] = victim, latency = 100*ms })
    local later, elsewhere = read_from(c, victim, "later"), read_from(c, other)
    sleep(2*s)
    expect(earlier.p50 > 90*ms and earlier.p50 < 150*ms, "one direction is delayed")
    expect(later.p50 > 90*ms and later.p50 < 150*ms)
    expect(elsewhere.p99 < 50*ms)

    delay:undo()
    sleep(200*ms)
    local afterwards, began = read_from(c, victim), now()
    expect(cli:get("k", { serializable = true }) ~= false and now() - began < 50*ms, "undo ends the delay")
    sleep(1*s)
    expect(afterwards.p50 < 50*ms)
  end, expect = { { of = "later", stat = "max", min = 100*ms }, { of = "later", stat = "count", min = 40 } } }
end

scenario "a loss reaches clients" { seeds = 1, run = function(c)
  c:await_healthy()
  local victim, other = table.unpack(c:followers())
  c:inject("loss", { on = victim, loss = 0.5 })
  local lossy, elsewhere = read_from(c, victim), read_from(c, other)
  sleep(3*s)
  expect(lossy.p99 > 150*ms, "a reply is retransmitted")
  expect(elsewhere.p99 < 50*ms)
end }

scenario "on delays only what the machine sends" { seeds = 1, run = function(c)
  c:await_healthy()
  local leader, follower = c:leader(), c:followers()[1]
  local cli = c:client { endpoints = leader }
  c:inject("late", { on = follower, latency = 400*ms })
  expect(cli:put("k", "v"))
  eventually(function() return follower.last_index == leader.last_index end, { within = 100*ms, every = 10*ms })
end }

scenario "more than 255 links have options of their own" { seeds = 1, run = function(c)
  c:await_healthy()
  c:inject("late", { on = c:members(), latency = 100*ms })
  c:load { clients = 90, rate = 1 }
  local last = read_from(c, c[3])
  sleep(1*s)
  expect(last.p50 > 90*ms)
end }
