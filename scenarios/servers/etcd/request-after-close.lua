-- A member that shuts down closes its database without waiting for the requests that use it.
-- See reports/request-after-close.md.
scenario "a removed member gets a request while it closes its database" {
  seeds = 2, needs = { "processes" },
  run = function(c)
    c:await_healthy()
    local m = c:followers()[1]
    local client = c:client { endpoints = m, timeout = 1*s }
    expect(client:put("k", "v"))
    sleep(6*s) -- etcd refuses a removal until its peers have been connected for 5 s.

    at("before:func bbolt.(*DB).Close", { member = m, nth = 1, hold = 100*ms }, function()
      client:async("get", "k", { serializable = true })
    end)
    expect(c:remove_member(m))
    sleep(3*s)
  end,
}
