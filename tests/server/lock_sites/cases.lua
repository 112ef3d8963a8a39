-- `lines` maps the comments of server.go to its sites.
local lines = require "lines"

local function by_name(sites)
  local set = {}
  for _, site in ipairs(sites) do set[site.name] = site end
  return set
end

local function case(name, run)
  scenario(name) { seeds = 1, cluster = { members = 1 }, run = function(c)
    c:await_healthy()
    run(c[1])
    sleep(1*s)
  end }
end

case("sites", function(m)
  for _ = 1, 2 do
    expect(#m:lock_sites() == 0, "a new process has no record")
    sleep(300*ms)
    local sites = by_name(m:lock_sites())
    for comment, name in pairs(lines) do expect((sites[name] == nil) == (comment == "unreached"), comment) end
    expect(sites[lines.send].changed == nil)
    expect((sites[lines["after-read"]].changed or false) == param("changed", false))
    m:crash()
    expect(m:lock_sites() == nil)
    m:restart()
    sleep(100*ms)
  end
end)

case("hold", function(m)
  local site = param("site", "")
  m:hold_at(lines[site] or site, { hold = param("hold", 70*ms), times = 2 })
end)

case("several", function(m)
  m:hold_at(lines.send)
  m:hold_at(lines["after-read"], { hold = 70*ms })
  m:hold_at(lines["before-read"], { hold = 1*ms })
end)

case("lasting", function(m)
  m:hold_at("*", { share = 0.5, hold = 80*us, lasting = true })
  m:hold_at(lines[param("site", "")], { hold = 70*ms, times = 2, lasting = true })
  m:crash()
  m:restart()
  sleep(10*ms)
  m:lock_sites()
  m:hold_at(lines.send, { hold = 1*ms })
end)
