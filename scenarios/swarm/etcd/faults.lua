-- Adds the faults and operations that only the etcd fuzzer uses to `faults.kinds`.

local aliases = require "etcd.episodes.aliases"
local faults = require "faults"
require "programs.host_faults"

local kinds = faults.kinds
faults.add_plain("etcd")

kinds.snapshot = aliases.inject_snapshot

-- A rotation, or a certificate that has expired.
---@param m? faultline.member
---@return function? undo
function kinds.certificate(_, m)
  if not m then return end
  m:certificate { expires = choose { -1*s, 1*hour } }
  spawn(function()
    sleep(random() * 3*s)
    m:certificate()
  end)
end

-- The peer URL stays, so that the member remains reachable whether or not the update takes effect.
---@param swarm swarm.state
---@param m? faultline.member
function kinds.update_member(swarm, m)
  if m and m.member_id then spawn(function() swarm.c:update_member(m) end) end
end
