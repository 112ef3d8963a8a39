-- The part of the default fuzz campaign that tests the snapshots of a server with a Lua driver. Its seeds share one
-- long boot, so it is a scenario of its own. drivers.lua runs it under --param recovery=compaction.

if offers("revisions") or offers("native") or not offers("registers") then return end

return require "programs.snapshots" ()
