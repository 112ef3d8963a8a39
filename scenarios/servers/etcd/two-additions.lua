-- A leader whose apply loop lags accepts two additions, and still commits with two of the three founders. The third
-- founder and the two newcomers are a majority of five. With `crash`, they take over, and the write is lost.
-- See reports/two-additions.md.
local common = require "common"

scenario "two members are added while the leader applies slowly" {
  seeds = 2, needs = { "processes" },
  run = function(c)
    c:await_healthy()
    sleep(6*s) -- etcd refuses a change until its peers have been connected for 5 s.
    local leader, near, far = c:leader(), table.unpack(c:followers())
    local client, added = c:client { endpoints = leader }, {}
    expect(client:put("k", "old"))

    at("before:func (*EtcdServer).applyConfChange", { member = leader, nth = 1, hold = 2*s }, function() end)
    for i = 1, 2 do
      spawn(function() added[i] = c:add_member { start = false } end)
      sleep(250*ms)
    end
    c:partition({ leader, near }, { far })
    client:put("k", "new")
    sleep(1*s)

    if param("crash", false) and added[1] and added[2] then
      leader:crash()
      near:crash()
      for _, m in ipairs(added) do
        m:start { args = common.initial_cluster(c) }
        sleep(9*s)
      end
      c:client { endpoints = far, timeout = 25*s }:get("k")
    end
    c:heal()
  end,
}
