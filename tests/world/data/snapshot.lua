-- SPDX-License-Identifier: Apache-2.0
-- These start from the file of save.lua.
local data = param("file", "snapshot.db")

scenario "contents" { data = data, run = function(c)
  c:await_healthy()
  local client = c:client()
  local value, record = client:get("key1")
  expect(value:match("%d+") == "201" and record.version == 3)
  expect(client:get("key7") == nil and client:get("leased"))
  expect(client:range("key", nil, { prefix = true, rev = 200, count_only = true }).count == 100)
  expect(client:get("key7", { rev = 200 }))
  expect(select(2, client:get("key1", { rev = 100 })))

  local watch = client:watch("key", { prefix = true, rev = 290, prev_kv = true })
  expect(client:put("key1", "new"))
  expect(client:delete("key2"))
  for _ = 290, 304 do expect(watch:next { within = 1*s }) end

  sleep(10*s)
  expect(client:get("leased") == nil)
  expect(c:replace_member(c[1]))
end }

scenario "comparison" { data = data, run = function(c)
  local value = c:client():get("key1")
  expect(value == "other")
end }

scenario "corruption" { data = data, run = function(c)
  c:await_healthy()
  local path = "/data/etcd/member/snap/db"
  local at = c[2]:read_file(path):find("T 250 ") + 100
  local result = c:exec({ "dd", "of=" .. path, "bs=1", "seek=" .. at, "conv=notrunc" }, { on = c[2], input = "?" })
  expect(result.status == 0)
  expect(c:client():put("other", "v"))
end }

scenario "size" { data = data, run = function(c)
  c:await_healthy()
  expect(c[1].database > 64*KiB)
end }
