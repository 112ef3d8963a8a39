-- Work on a member's files. The cluster has one member, so that no peer can repair what a fault breaks.
local common = require "common"

-- The size of etcd's log segments is fixed, at a little over 61 of these entries.
local FILLER, FILLERS_PER_SEGMENT = offers("processes") and MiB or KiB, 61

scenario "the log rotates" {
  seeds = 1, needs = { "etcd" },
  cluster = { members = 1, segment = offers("model") and (FILLERS_PER_SEGMENT + 7) * FILLER or nil },
  run = function(c)
    local client = common.begin(c)
    -- The comparison fails, so the value goes into the log and not into the store.
    local filler = { compare = { { "old1", "value", "=", "" } }, success = { { "put", "big", ("x"):rep(FILLER) } } }
    for _ = 1, FILLERS_PER_SEGMENT - 1 do expect(client:txn(filler) ~= false) end
    c:explore()
    for i = 1, 3 do
      client:txn(filler)
      common.write(client, "during" .. i, 1)
    end
    common.finish(c)
  end,
}

scenario "the history is compacted" {
  seeds = 1, needs = { "revisions" },
  cluster = { members = 1, compaction_batch = offers("processes") and 1 or nil },
  run = function(c)
    local client = common.begin(c)
    expect(client:put("old1", unique_value "overwritten"))
    local revision = client:delete("old2")
    sleep(E / 4)
    c:explore()
    client:compact(revision)
    common.finish(c)
  end,
}

scenario "the store is defragmented" {
  seeds = 1, needs = { "etcd" }, cluster = { members = 1 },
  run = function(c)
    common.begin(c)
    c:explore()
    c[1]:defrag()
    common.write(common.client(c), "during", 1)
    common.finish(c)
  end,
}
