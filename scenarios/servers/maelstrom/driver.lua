-- Runs a node of Maelstrom's workload lin-kv, which --server-binary names.
-- scenarios/manual/guides/server.md has the rest.
return {
  name = "maelstrom",
  protocol = "maelstrom",
  start = "maelstrom-node",
  install = "--server-binary ./YOUR-NODE",
  -- With three members, the leader and any follower are a quorum, which hides mistakes in counting one.
  cluster = { members = 5 },
  -- Maelstrom's nodes are written for a network that fails, and keep their state in memory.
  tolerates = { crash = false, clock_jumps = false },
}
