-- The bug #21845, with the reducing grant sent through the JSON gateway, whose requests are seen only on the wire.
scenario "a grant through the gateway" { seeds = 1, cluster = { members = 1, auth = true }, run = function(c)
  local root, url = c:client(), c:endpoints { c[1] } .. "/v3/auth/"
  expect(root:add_user("app", "secret") and root:add_role("app") and root:grant_role("app", "app"))
  expect(root:grant_permission("app", "read", "a"))
  expect(root:grant_permission("app", "readwrite", "a", "c"))
  local token = c:http("POST", url .. "authenticate", { body = '{"name": "root", "password": "root"}' }).json.token
  local grant = '{"name": "app", "perm": {"key": "YQ==", "range_end": "Yw==", "permType": "READ"}}'
  expect(c:http("POST", url .. "role/grant", { body = grant, headers = { Authorization = token } }).status == 200)
  c:client { user = "app", password = "secret" }:put("b", "v")
end }
