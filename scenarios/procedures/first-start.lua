-- The first start, up to the first acknowledged write. It applies to every target.
local common = require "common"

---@param c faultline.cluster
local function start(c)
  c:await_healthy()
  if offers("registers") then common.write(common.client(c), "first", 1) end
end

scenario "a cluster starts" { seeds = 1, run = start }

-- Peers can repair a member whose own bootstrap was interrupted. Alone, it has no such help.
scenario "a single member starts" { seeds = 1, needs = { "replication" }, cluster = { members = 1 }, run = start }
