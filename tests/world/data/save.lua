-- SPDX-License-Identifier: Apache-2.0
-- Leaves a snapshot with history, a compaction, a deletion, a lease and users on the disk of m1.
scenario "save" { cluster = { members = 1, auth = true }, run = function(c)
  local client = c:client()
  for i = 1, 300 do expect(client:put("key" .. i % 100, ("SECRET %d "):format(i):rep(20))) end
  expect(client:compact(150))
  expect(client:delete("key7"))
  expect(client:put("leased", "SECRET", { lease = client:grant(5*s) }))
  expect(c:exec({ "etcdctl", "snapshot", "save", "/data/snapshot.db" }, { on = c[1] }).status == 0)
end }
