-- SPDX-License-Identifier: Apache-2.0
scenario "random faults raise no false alarm on links that retransmit" {
  network = { tcp = param("tcp", true) },
  cluster = { snapshot_entries = 50, catchup_entries = 10 },
  run = function(c)
    c:await_healthy()
    local clients = { c:client(), c:client(), c:client() }
    for _, client in ipairs(clients) do
      if offers("etcd") then client:watch("key") end
      spawn(function()
        while now() < 60*s do
          client:put("key", now() .. string.rep("x", choose { 1, 1, 1, 2000 }))
          client:get("key")
          sleep(random() * s)
        end
      end)
    end
    c:nemesis { during = 30*s, every = 3*s }
    for _ = 1, 10 do
      c:network { loss = choose { 0, 0, 0.05, 0.4 }, corrupt = choose { 0, 0, 0.05 },
                  mtu = choose { 1500, 1500, 1200 } }
      c:cut(table.unpack(shuffle { choose(clients), choose(c:members()) }))
      sleep(3*s)
      if random() < 0.5 then c:heal() end
    end
    c:network { loss = 0, corrupt = 0, mtu = 1500 }
    c:heal()
    sleep(choose { 0, 60*s })
  end,
}
