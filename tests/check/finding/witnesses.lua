-- SPDX-License-Identifier: Apache-2.0
-- Each scenario trips one bug of driver.lua. Most bury its operations under others that are nearer to the end.

---@param client table
---@param key string
---@param old string
---@param new string
local function swap(client, key, old, new)
  client:txn { compare = { { key, "value", "=", old } }, success = { { "put", key, new } } }
end

scenario "two swaps from one value" {
  seeds = 1,
  run = function(c)
    c:await_healthy()
    expect(c:client():put("racy", "a"))
    for _, value in ipairs { "b", "c" } do
      spawn(function() swap(c:client(), "racy", "a", value) end)
    end
  end,
}

scenario "a matching swap fails" {
  seeds = 1,
  run = function(c)
    c:await_healthy()
    local client = c:client()
    expect(client:put("refusing", "a"))
    swap(client, "refusing", "a", "b")
  end,
}

-- The put waits for the restart, so its acknowledgement comes after the client's timeout.
scenario "a late reply" {
  seeds = 1,
  cluster = { members = 1 },
  run = function(c)
    c:await_healthy()
    c[1]:crash()
    spawn(function()
      sleep(1*s)
      c[1]:restart()
    end)
    local client = c:client { timeout = 3*s, reconnect = 1*s }
    expect(not client:put("slow", "v"))
    sleep(3*s)
    c[1]:crash()
    c[1]:restart()
    client:get("slow")
  end,
}

scenario "all members crash long before the read" {
  seeds = 1,
  run = function(c)
    c:await_healthy()
    local writer, reader = c:client(), c:client()
    expect(writer:put("k", "old"))
    swap(writer, "k", "old", "lost")
    for i = 1, 3 do c[i]:crash() end
    for i = 1, 3 do c[i]:restart() end
    for round = 1, 30 do
      c:await_healthy()
      reader:put("other", tostring(round))
      c[round % 3 + 1]:pause()
      sleep(100*ms)
      c[round % 3 + 1]:resume()
    end
    reader:get("k")
  end,
}

scenario "reads return to an earlier value" {
  seeds = 1,
  run = function(c)
    c:await_healthy()
    local writer, reader = c:client(), c:client()
    for round = 1, 400 do writer:put("other", tostring(round)) end
    writer:put("flipping", "unacknowledged")
    reader:get("flipping")
    expect(writer:put("flipping", "newer"))
    for _ = 1, 39 do reader:get("flipping") end
  end,
}

scenario "random operations" {
  seeds = 8,
  run = function(c)
    c:await_healthy()
    for number = 1, 4 do
      spawn(function()
        local client = c:client()
        for round = 1, 60 do
          local key, value = ({ "flipping", "racy", "k" })[math.random(3)], number .. "." .. round
          local old = client:get(key)
          if old and math.random(2) == 1 then swap(client, key, old, value) else client:put(key, value) end
        end
      end)
    end
  end,
}
