-- The findings of ZooKeeper whose causes README.md explains.

local WRITE_BACK = 60 -- Seconds after which the kernel has made a write durable.

return {
  {
    id = "first-snapshot", title = "A new member cannot start after a power loss",
    reproductions = { "first-snapshot.lua" },
    symptoms = { "assertion: *No snapshot found, but there are log entries*" },
    -- The member lost power before anything had synced its first snapshot.
    cause = function(run)
      local member = run.finding.member
      local saved = table.remove(run:select("log", "Snapshotting: 0x0 ", member))
      for _, event in ipairs(saved and run.events or {}) do
        if event.machine == member and event.time >= saved.time and event.time < saved.time + WRITE_BACK then
          if event.kind == "power off" then return true end
          if event.kind == "role" and event.leader ~= 0 and run:select("log", "^%$ sync", member)[1] then break end
        end
      end
      return false
    end,
  },
  {
    -- The release is the oldest on which the reproduction has been seen to hold.
    id = "ZOOKEEPER-2332", title = "A member cannot start with an empty transaction log", fixed = { "3.9.3" },
    link = "https://issues.apache.org/jira/browse/ZOOKEEPER-2332", reproductions = { "empty-log.lua" },
    symptoms = { "assertion: *EOFException*" },
    -- The member fails to read a header, and was killed within a second of creating its last log.
    cause = function(run)
      local member = run.finding.member
      local creation = table.remove(run:select("log", "Creating new log file", member))
      local frame = table.remove(run:select("log", "FileHeader%.deserialize", member))
      if not creation or not frame or run.time - frame.time > 5 then return false end
      for _, kind in ipairs { "crash", "power off" } do
        for _, death in ipairs(run:select(kind, nil, member)) do
          if death.time >= creation.time and death.time < creation.time + 1 then return true end
        end
      end
      return false
    end,
  },
  {
    id = "lost-epoch", reproductions = { "lost-epoch.lua" }, breaks = { "several.at-once" },
    title = "A member cannot start after a power loss, if its file system reorders directory changes",
    symptoms = { "assertion: *The accepted epoch*" },
    -- After a power loss, the member took its current epoch from a file whose rename was lost.
    cause = function(run)
      local member = run.finding.member
      local repair = table.remove(run:select("log", "currentEpoch%.tmp found", member))
      local outage = run:select("power off", nil, member)[1]
      local epoch = run.finding.message:match "less than the current epoch, (%x+)"
      return repair and outage and epoch and outage.time < repair.time
        and tonumber(repair.text:match "epoch to (%d+)") == tonumber(epoch, 16)
    end,
  },
}
