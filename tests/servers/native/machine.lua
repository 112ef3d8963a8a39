-- SPDX-License-Identifier: Apache-2.0
scenario "what a program sees" {
  seeds = 1, cluster = { members = 1 },
  run = function(c)
    local function output(...) return c:exec({ ... }, { on = c[1], within = 60*s }).stdout end
    local client = c:client()
    eventually(function() return client:put("k", "v") end, { within = 60*s })

    local devices = {}
    for name in output("cat", "/proc/net/dev"):gmatch "(%w+):" do devices[#devices + 1] = name end
    table.sort(devices)
    expect(table.concat(devices, " ") == "eth0 lo wire", "both ends of the machine's cable are in its own namespace")

    local _, route_count = output("cat", "/proc/net/route"):gsub("\neth0\t", "")
    expect(route_count == 1, "the only route is that of the run's network")
    expect(output("cat", "/proc/self/status"):find "CapEff:%s0+\n", "a program has no capabilities")
    expect(output("cat", "/proc/self/mountinfo"):find " /usr ro,", "the host's programs are read-only")
    expect(output("cat", param("host_file", "")) == "", "the host's other files are absent")
  end,
}
