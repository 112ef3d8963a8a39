-- 3.7 does not validate the membership changes that it replays from the WAL, yet it applies a replayed update
-- to its member list and its transport. See reports/rejected-update.md.
scenario "a member restarts after an update was rejected" {
  seeds = 10,
  run = function(c)
    local function url_of(name)
      for _, listed in ipairs(assert(c:client { endpoints = c[1] }:members())) do
        if listed.name == name then return listed.url end
      end
    end
    c:await_healthy()
    local before = url_of("m2")
    local _, err = c:update_member(c[2], url_of("m3"))
    expect(err and err.code == "peer url exists")
    expect(c:client():put("k", "v"))
    sleep(500*ms)
    c[1]:crash()
    c[1]:restart()
    c:await_healthy()
    expect(url_of("m2") == before, "the rejected URL stays rejected")
  end,
}
