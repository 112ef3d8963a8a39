-- A minority of the members fails. The end of a run restarts them.
local common = require "common"

scenario "a minority of followers fails" {
  needs = { "replication" }, seeds = common.SEEDS,
  run = function(c)
    common.begin(c)
    local rest = c:majority()
    common.kill(c:minority())
    common.expect_service(c, rest)
  end,
}

scenario "a failed member is replaced" {
  needs = { "change" }, seeds = common.SEEDS,
  run = function(c)
    common.begin(c)
    local failed = choose(c:followers())
    common.kill { failed }
    sleep(5*s)
    expect(c:replace_member(failed))
  end,
}
