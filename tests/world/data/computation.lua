-- SPDX-License-Identifier: Apache-2.0
-- A read of 2 MiB takes etcd a few milliseconds of CPU time.
local function read_takes(name, options)
  scenario(name) {
    cluster = { members = 1, tcp_split = 0 }, network = { latency = 1*us }, data = 2*MiB, cpu = options.cpu,
    run = function(c)
      local client = c:client()
      expect(client:put("k", "v"))
      if options.slow then c[1]:slow(options.slow) end

      local began = now()
      expect(#client:range("faultline-data-", nil, { prefix = true }) == 512)
      local took = now() - began
      expect(took >= options[1] and took <= options[2])
    end,
  }
end

read_takes("no estimate", { 0, 3*ms })
read_takes("the reference processor", { 4*ms, 20*ms, cpu = 1 })
read_takes("a slow processor", { 40*ms, 200*ms, cpu = 0.1 })
read_takes("a slowed member", { 40*ms, 200*ms, cpu = 1, slow = 10 })
