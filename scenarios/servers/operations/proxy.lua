-- Checked clients behind etcd's gRPC proxy, which merges watches and renewals.
scenario "clients use the gRPC proxy while its member fails" {
  needs = { "processes", "etcd" }, seeds = 3,
  run = function(c)
    c:await_healthy()
    local host = c:leader()
    spawn(function()
      local _ = c:exec({ "etcd", "grpc-proxy", "start", "--endpoints=m1:2379,m2:2379,m3:2379",
        "--listen-addr=0.0.0.0:23790",
               "--data-dir=/tmp/proxy" }, { on = host, within = 12*s })
    end)
    local function connect() return c:client { endpoints = host.name .. ":23790", timeout = 3*s, reconnect = 1*s } end
    local client = connect()
    local lease = client:grant(4*s)
    local watches = { client:watch("k"), connect():watch("k") }
    lease:auto(true)
    expect(client:put("k", "1", { lease = lease }))
    c:followers()[1]:crash()
    sleep(6*s)
    expect(client:get("k") == "1", "the lease is renewed")
    expect(client:put("k", "2"))
    for _, watch in ipairs(watches) do
      expect(watch:next { within = 1*s }.value == "1" and watch:next { within = 1*s }.value == "2")
    end
  end,
}
