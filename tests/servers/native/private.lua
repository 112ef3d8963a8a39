-- SPDX-License-Identifier: Apache-2.0
-- Starts from the snapshot of tests/world/data/save.lua.
scenario "a private value is read" {
  seeds = 1, cluster = { members = 1 }, data = "snapshot.db",
  run = function(c)
    local client = c:client()
    eventually(function() return client:get("key1") end, { within = 60*s })
    sleep(2*s)
    expect(client:get("key1") == nil, "the key is absent")
  end,
}
