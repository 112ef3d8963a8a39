-- SPDX-License-Identifier: Apache-2.0
scenario "a value in the last page of the final reads is corrupted" { data = 5*MiB, run = function(c)
  c:await_healthy()
  local path = "/data/etcd/member/snap/db"
  local at = c[3]:read_file(path):find("faultline-data-00001270", 1, true) + 100
  local result = c:exec({ "dd", "of=" .. path, "bs=1", "seek=" .. at, "conv=notrunc" }, { on = c[3], input = "?" })
  expect(result.status == 0)
  expect(c:client():put("other", "v"))
end }
