-- Changes of the membership.
local common = require "common"

---@param c faultline.cluster
local function begin(c)
  common.begin(c)
  -- etcd refuses a change until its members have been connected for this long.
  if offers("revisions") then sleep(5*s) end
end

scenario "a member joins" {
  seeds = 1, needs = { "change" },
  run = function(c)
    begin(c)
    c:explore()
    expect(c:add_member())
    common.finish(c)
  end,
}

scenario "a member is removed" {
  seeds = 1, needs = { "change" },
  run = function(c)
    begin(c)
    c:explore()
    expect(c:remove_member(c:followers()[1]))
    common.finish(c)
  end,
}
