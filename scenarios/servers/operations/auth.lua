-- The `permission` checker decides whether each request of a user should have been allowed.
local NEEDS = { "etcd", "auth" }

---Creates the user "ada" with the role "app", which has no permissions yet.
---@param c faultline.cluster
---@return faultline.client root
local function set_up(c)
  local root = c:client { timeout = 3*s, reconnect = 1*s }
  c:await_healthy()
  expect(root:add_user("ada", "secret") and root:add_role("app") and root:grant_role("ada", "app"))
  return root
end

---@param c faultline.cluster
---@param endpoints? faultline.member
---@return faultline.client
local function ada(c, endpoints)
  return c:client { user = "ada", password = "secret", endpoints = endpoints, timeout = 3*s, reconnect = 1*s }
end

---@param ok any
---@param err? faultline.error
---@return string
local function outcome(ok, err) return ok == false and err and err.code or "ok" end

scenario "permissions reach a member through a snapshot and survive its restart" {
  needs = NEEDS, seeds = 3, cluster = { auth = true, snapshot_entries = 5 },
  run = function(c)
    local root = set_up(c)
    local m = c:followers()[1]
    local client = ada(c, m)
    expect(root:grant_permission("app", "readwrite", "old/", "old0"))
    expect(client:put("old/k", "v"))

    c:isolate(m)
    root = c:client { endpoints = c:leader() }
    expect(root:revoke_permission("app", "old/", "old0") and root:grant_permission("app", "read", "new"))
    for i = 1, 10 do expect(root:put("new", i)) end
    sleep(200*ms)
    for _, other in ipairs(c:members()) do -- A restart drops the log before the snapshot.
      if other ~= m then
        other:crash()
        other:restart()
      end
    end
    c:await_leader()
    c:heal()
    for _ = 1, 2 do
      c:await_healthy()
      local results = { outcome(client:get("new")), outcome(client:put("new", "v")), outcome(client:get("old/k")) }
      expect(table.concat(results, ", ") == "ok, permission denied, permission denied")
      m:power_off()
      m:restart()
    end
  end,
}

for _, kind in ipairs { "simple", "jwt" } do
  scenario(("a client replaces its expired %s token"):format(kind)) {
    needs = NEEDS, seeds = 3, cluster = { members = 1, auth = true, auth_token = kind, auth_ttl = 2*s },
    run = function(c)
      local root, client = set_up(c), ada(c)
      expect(root:grant_permission("app", "readwrite", "k") and client:put("k", "1"))
      local lease = root:grant(3*s)
      lease:auto(true)
      sleep(5*s)
      local watch = client:watch("k")
      sleep(5*s)
      expect(client:put("k", "2") and watch:next { within = 1*s })
      expect(lease:ttl() > 0)

      expect(root:set_password("ada", "other"))
      sleep(4*s)
      expect(outcome(client:get("k")) == "authentication failed")
      expect(outcome(root:add_role("app")) == "user or role exists")
      expect(root:remove_role("app") and root:remove_user("ada"))
      expect(c:exec({ "etcdctl", "user", "list" }).stdout == "root\n")
    end,
  }
end

scenario "a watch reconnects with a token from before a restore" {
  needs = NEEDS, seeds = 3, cluster = { auth = true, members = 1 },
  run = function(c)
    local writer = set_up(c)
    for i = 1, 30 do expect(writer:put("other", i)) end -- The token's index is far beyond the new cluster's log.
    local proxy = c:app { "etcd", "grpc-proxy", "start", "--endpoints=m1:2379", "--listen-addr=0.0.0.0:23790",
                          "--data-dir=/tmp/proxy" }
    local watch = c:client { reconnect = 1*s }:watch("k")
    local proxied = c:client { endpoints = proxy.name .. ":23790", reconnect = 1*s }
    assert(proxied:grant(60*s)):keepalive() -- This stream does not end at a member.
    local backup = assert(c:backup(c[1]))
    c[1]:crash()
    expect(c:restore(backup))
    expect(c:client():put("k", "v"))
    expect(watch:next { within = 5*s })
  end,
}

scenario "permissions change while members fail" {
  needs = NEEDS, seeds = 10, tags = { "random" },
  cluster = { auth = true, auth_token = choose { "simple", "jwt" }, snapshot_entries = 10, tls = param("tls", false) },
  run = function(c)
    local root, is_over = set_up(c), false
    local function range() return table.unpack(choose { { "a" }, { "b" }, { "c", "e" } }) end
    local function key() return choose { "a", "b", "c", "d" } end
    local function keep_doing(every, actions)
      spawn(function()
        while not is_over do
          choose(actions)()
          sleep(random() * 2 * every)
        end
      end)
    end
    local function grant() root:grant_permission("app", choose { "read", "write", "readwrite" }, range()) end
    keep_doing(400*ms, {
      grant, grant, grant,
      function() root:revoke_permission("app", range()) end,
      function() root:grant_role("ada", "app") end,
      function() return random(3) == 1 and root:revoke_role("ada", "app") end,
    })
    for _, m in ipairs(c:members()) do
      local client = ada(c, m)
      keep_doing(200*ms, {
        function() client:put(key(), now()) end,
        function() client:get(key(), { serializable = random(2) == 1 }) end,
        function() client:range("c", "e") end,
        function() client:delete(key()) end,
      })
    end
    c:nemesis { kinds = { "crash", "power_off", "isolate" }, during = 12*s }
    is_over = true
  end,
}
