-- SPDX-License-Identifier: Apache-2.0
-- Traffic, names and addresses on the networks of networks.yaml.

---Each case is a service, a shell command, and a text in its output or false if it must fail.
---@param name string
---@param cases [string, string, string|false][]
local function check(name, cases)
  scenario(name) { seeds = 1, run = function(c)
    local services = c:compose "networks.yaml"
    for _, case in ipairs(cases) do
      local result = c:exec({ "sh", "-c", case[2] }, { on = services[case[1]] })
      local message = case[1] .. ": " .. case[2] .. ": " .. result.stdout .. result.stderr
      if case[3] then
        expect(result.stdout:find(case[3], 1, true), message)
      else
        expect(result.status == 1, message)
      end
    end
  end }
end

check("packets need a common network", {
  { "proxy", "nc -w 2 10.0.16.2 80", "db-1" },
  { "web", "nc -w 2 10.0.16.2 80", false },
  { "db-1", "nc -w 2 172.28.0.3 80", false },
  { "alone", "nc -w 2 172.28.0.2 80", false },
  { "plain", "nc -w 2 proxy 80", "proxy" },
  { "proxy", "nc -w 2 plain 80", "plain" },
})

check("names belong to a network", {
  { "web", "nslookup -type=a db", false },
  { "web", "nslookup -type=a inner", false },
  { "web", "nslookup -type=a outer", "172.28.0.2" },
  { "web", "nslookup -type=a gate", "172.28.0.2" },
  { "db-1", "nslookup -type=a gate", false },
  { "db-1", "nslookup -type=a proxy", "10.0.16.9" },
  { "db-1", "nslookup 10.0.16.9", "proxy" },
  { "db-1", "nslookup -type=a proxy.shop_back", "10.0.16.9" },
  { "db-1", "nslookup -type=a proxy.shop_front", false },
})

check("a service has an address in each subnet", {
  { "web", "hostname -i", "172.28.0.3" },
  { "web", "ifconfig eth0", "255.255.0.0" },
  { "proxy", "ip address", "10.0.16.9/24" },
  { "proxy", "route -n", "255.255.255.0" },
  { "proxy", "nc -w 2 db-2 80", "10.0.16.9:" },
  { "proxy", "nc -w 2 web 80", "172.28.0.2:" },
  { "db-1", "nc -w 2 inner 80", "proxy" },
})

check("replicas share their service's name", {
  { "proxy", "nslookup -type=a db | grep -c ^Name", "2" },
  { "proxy", "nc -w 2 shop-db-2 80", "db-2" },
  { "proxy", "nslookup -type=a absent", false },
})
