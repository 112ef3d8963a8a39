-- A rolling upgrade: --server-binary OLD --server-binary new=NEW --param binary=new
-- Without the parameter, it is a rolling restart.
local common = require "common"

local binary = param("binary", "")

scenario "the members are upgraded one by one" {
  seeds = 1,
  run = function(c)
    common.begin(c)
    for _, m in ipairs(c:members()) do
      -- The upgrade of the last member is followed by that of the cluster as a whole.
      if m == c[#c] then c:explore(m) end
      m:stop()
      eventually(function() return not m.alive end, { within = 60*s })
      m:restart { binary = binary ~= "" and binary or nil }
      c:await_healthy { within = 60*s }
    end
    if binary ~= "" then sleep(5*s) end -- etcd's leader reviews that version every 4 s.
    common.finish(c)
  end,
}
