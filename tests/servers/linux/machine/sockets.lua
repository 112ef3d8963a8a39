local function probe(c, m, ...)
  local result = c:exec({ "python3", "-IS", "/probe.py", ... }, { on = m, within = 1*min })
  expect(result.status == 0 and result.stderr == "", result.stderr)
  return (result.stdout:gsub("%s+", " "))
end

local function has(text, ...)
  for _, part in ipairs { ... } do expect(text:find(part, 1, true), part .. " in " .. text) end
end

scenario "ss lists sockets with their processes" {
  run = function(c)
    has(probe(c, c[1], "with_sockets", "ss", "-nlpt"), 'LISTEN 1 0 0.0.0.0:4444 0.0.0.0:* users:(("python3', ":4445")
    has(probe(c, c[1], "with_sockets", "ss", "-an"), "ESTAB 0 0 127.0.0.1:4444", "UNCONN 0 0 127.0.0.1:4446", "@probe")
    local filtered = probe(c, c[1], "with_sockets", "ss", "-nlt", "( sport = :4445 )")
    expect(filtered:find(":4445") and not filtered:find(":4444"), filtered)
  end,
}

scenario "ip shows links, addresses and routes" {
  run = function(c)
    local function ip(...) return probe(c, c[2], "with_sockets", "ip", ...) end
    has(ip("addr"), "inet 127.0.0.1/8 scope host lo", "inet6 ::1/128", "state UP", "inet6 fd00::a00:2/64")
    has(ip("-4", "-o", "addr", "show", "dev", "eth0"), "2: eth0 inet 10.0.0.2/8 brd 10.255.255.255 scope global eth0")
    has(ip("link", "show", "lo"), "<LOOPBACK,UP,LOWER_UP> mtu 65536")
    has(ip("route"), "10.0.0.0/8 dev eth0 proto kernel scope link src 10.0.0.2")
    has(ip("route", "get", "10.0.0.3"), "10.0.0.3 dev eth0 src 10.0.0.2")
    has(c:exec({ "ip", "addr", "add", "10.9.9.9/8", "dev", "eth0" }, { on = c[2] }).stderr, "Operation not permitted")
  end,
}

scenario "the requests of servers succeed" {
  run = function(c) has(probe(c, c[1], "start_like_servers"), "0.0.0.0") end,
}

scenario "IPv6 connects machines, and is subject to faults" {
  run = function(c)
    c:exec({ "sh", "-c", "python3 -IS /probe.py serve >/dev/null 2>&1 &" }, { on = c[1] })
    sleep(1*s)
    has(probe(c, c[2], "ask", "fd00::a00:1"), "fd00::a00:2")
    has(probe(c, c[2], "ask", "m1"), "::ffff:10.0.0.2")
    has(probe(c, c[2], "ask", "fd00::a00:3"), "Connection refused")
    has(probe(c, c[2], "ask", "2001:db8::1"), "Network is unreachable")
    c:isolate(c[1])
    expect(not probe(c, c[2], "ask", "fd00::a00:1"):find("fd00"))
  end,
}

-- m1 sends. Only m1 and m2 join a group.
local function heard(c, address, joins)
  local results = {}
  for i = 1, 3 do
    spawn(function() results[i] = probe(c, c[i], "listen", address, joins and i < 3 and "join" or "no") end)
  end
  sleep(1*s)
  probe(c, c[1], "send", address, "1")
  sleep(3*s)
  return table.concat(results, "|")
end

scenario "broadcasts reach every machine, and multicasts the members" {
  run = function(c)
    has(probe(c, c[1], "send", "255.255.255.255", "0"), "Permission denied")
    expect(heard(c, "255.255.255.255") == "10.0.0.1 |10.0.0.1 |10.0.0.1 ")
    expect(heard(c, "239.1.1.1", true) == "10.0.0.1 |10.0.0.1 |")
    expect(heard(c, "ff05::7", true) == "fd00::a00:1 |fd00::a00:1 |")
    c:isolate(c[2])
    expect(heard(c, "10.255.255.255") == "10.0.0.1 ||10.0.0.1 ")
  end,
}
