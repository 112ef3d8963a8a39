-- What a follower does when one of its files is damaged while it is down.
for _, case in ipairs {
  { "bits of its WAL flip", { file = "/wal/", rot = 3 } },
  { "its WAL is cut short", { file = "/wal/", truncate = 10*KiB } },
  { "its database is lost", { file = "/snap/db", remove = true }, recovers = true },
} do
  scenario("a follower restarts after " .. case[1]) {
    needs = { "processes", "etcd" }, seeds = 3,
    run = function(c)
      c:await_healthy()
      local m, client = c:followers()[1], c:client { endpoints = c:leader() }
      for i = 1, 10 do expect(client:put("k" .. i, ("x"):rep(4000))) end
      sleep(200*ms)
      m:crash()
      m:disk(case[2])
      m:restart()
      sleep(2*s)
      expect(client:put("k", "v"), "the others continue")
      if case.recovers then -- It has no snapshot yet, so it replays its whole log.
        expect(#c:client { endpoints = m }:range("k", "l") == 11)
      else
        expect(not m.alive)
      end
    end,
  }
end
