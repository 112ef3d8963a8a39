-- SPDX-License-Identifier: Apache-2.0
scenario "logins take less than a second" {
  cluster = { members = 1, auth = true, args = "--bcrypt-cost=10" }, cpu = param("estimate", true) and 1 or nil,
  run = function(c)
    c:await_healthy()
    local began, puts = now(), {}
    for i = 1, param("count", 60) do puts[i] = c:client():async("put", "k", "v") end
    for _, put in ipairs(puts) do expect(put:await()) end
    expect(now() - began < param("bound", 1*s))
  end,
}
