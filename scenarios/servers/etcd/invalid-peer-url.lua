-- Unlike MemberAdd, MemberUpdate does not validate its URLs. The entry commits, and its peers panic when they apply it.
-- reports/invalid-peer-url.md
scenario "a member is updated with a peer URL that lacks a scheme" {
  seeds = 4,
  run = function(c)
    c:await_healthy()
    local url = c:endpoints { c:leader() } .. "/v3/cluster/member/"
    local members = c:http("POST", url .. "list", { body = "{}" }).json.members
    c:http("POST", url .. "update", { json = { ID = members[1].ID, peerURLs = { "m1" } } })
    expect(c:client():put("k", "v"))
  end,
}
