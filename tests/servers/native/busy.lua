-- SPDX-License-Identifier: Apache-2.0
scenario "a busy host" {
  seeds = 1, cluster = { members = 1 },
  run = function(c)
    local client = c:client()
    eventually(function() return client:put("k", "v") end, { within = 60*s })

    -- The test suspends Faultline while this program runs, and then ends the program.
    local _ = c:exec({ "sleep", "500" }, { on = c[1], within = 10*min })
    record("figure", 1)

    local failure = param("failure", "none")
    expect(failure ~= "expectation", "the request was fast")
    if failure == "safety" then
      eventually(function() return client:put("forgotten", "v") end, { within = 60*s })
      eventually(function() return client:get("forgotten") end, { within = 60*s })
    end
  end,
}
