-- What only server processes have, and the effect of each fault model on them.

scenario "etcdctl runs as a simulated process" {
  run = function(c)
    c:await_healthy()
    expect(c:exec { "etcdctl", "put", "k", "a b" }.stdout == "OK\n")
    expect(c:client():get("k") == "a b")
    expect(c:exec({ "etcdctl", "put", "piped" }, { input = "text", on = c[2] }).status == 0)
    expect(c:exec { "etcdctl", "get", "piped", "--print-value-only", "--endpoints=m3:2379" }.stdout == "text\n")
    local wrong = c:exec { "etcdctl", "nonsense" }
    expect(wrong.status ~= 0 and wrong.stderr:find("unknown command"))
    expect(c:exec({ "etcdctl", "watch", "k" }, { within = 200*ms }).status == 137)
    expect(not pcall(c.exec, c, { "/bin/sh" }), "only named programs start")
  end,
}

for _, side in ipairs { "before", "after" } do
  scenario("power fails " .. side .. " the third sync of the WAL") {
    cluster = { members = 1 },
    run = function(c)
      local cli, count = c:client { timeout = 2*s }, 0
      c:await_healthy()
      sleep(500*ms)
      at(side .. ":syscall fdatasync /wal/", { nth = 3 }, function(m, event)
        expect(event.call == "fdatasync" and event.path:find("%.wal$"))
        m:power_off()
      end)
      repeat count = count + 1 until not cli:put("k", count)
      expect(count == 3 and c[1].exit == "powered off")
      c[1]:restart()
      local value = c:client():get("k")
      expect(value == "3" or side == "before" and value == "2")
    end,
  }
end

scenario "a rolling restart changes the binary and its arguments" {
  run = function(c)
    c:await_healthy()
    c:load { rate = 5 }
    for _, m in ipairs(c:members()) do
      m:stop()
      eventually(function() return not m.alive end)
      m:restart { binary = "next", args = { "--max-request-bytes", 1000 } }
      c:await_healthy()
    end
    expect(select(2, c:client():put("k", ("x"):rep(2000))).code == "request too large")
  end,
}

scenario "disk errors, a full disk and a stale image stop a member" {
  tolerance = "exceeded",
  cluster = { members = 5 },
  run = function(c)
    c:await_healthy()
    local stale, failing, full = table.unpack(c:followers())
    local cli, image = c:client { endpoints = c:leader(), timeout = 1*s }, stale:image()
    for i = 1, 5 do expect(cli:put("k", i)) end
    sleep(200*ms)
    stale:crash()
    stale:restart { image = image }
    eventually(function() return stale.exit end)
    expect(stale.exit:find("out of range"), stale.exit)
    failing:disk { error = { sync = 1 } }
    full:disk { full = full.disk_used }
    cli:put("large", ("x"):rep(500 * KiB))
    eventually(function() return failing.exit and full.exit end)
    expect(failing.exit:find("^disk: .*input/output error"), failing.exit)
    expect(full.exit:find("^disk: .*no space left"), full.exit)
  end,
}

scenario "a fast clock shortens a lease" {
  cluster = { members = 1 },
  run = function(c)
    local cli = c:client()
    c:await_healthy()
    c[1]:clock { drift = 1 }
    local granted = now()
    cli:put("k", "v", { lease = cli:grant(6*s) })
    cli:watch("k"):next()
    expect(now() - granted >= 3*s and now() - granted < 3.5*s)
  end,
}

scenario "peer traffic shows roles when the log is silent" {
  cluster = { args = "--logger=zap --log-level=error" },
  network = { loss = 0.02, duplicate = 0.05, reorder = 0.05, corrupt = 0.01 },
  run = function(c)
    c:await_healthy()
    local old = c:leader()
    old:pause()
    local new = c:await_leader { other_than = old }
    local status = c:client():status(new)
    expect(status.leader == new.member_id and status.term == new.term)
  end,
}

scenario "watching a member does not make it panic at its removal" {
  run = function(c)
    c:await_healthy()
    local leader = c:leader()
    expect(c:remove_member(leader))
    eventually(function() return leader.exit end)
    expect(leader.exit == "removed")
  end,
}
