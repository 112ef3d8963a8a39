-- A follower retries a ReadIndex request under the same id. A late acknowledgement of the first attempt
-- then confirms every read that is queued before the retry, on a leader that has been replaced.
-- https://github.com/etcd-io/etcd/issues/20418
scenario "a paused leader serves a read" {
  seeds = 10,
  run = function(c)
    c:await_healthy()
    local old, near, far = c:leader(), table.unpack(c:followers())
    local reader, writer = c:client { endpoints = old }, c:client { endpoints = near }
    expect(writer:put("door", "open"))

    -- On a fast link, TCP would time out before the follower's retry, and hold that back.
    c:link(near, old, { latency = 150*ms })
    sleep(3*s)

    -- The leader asks its followers to confirm a read, and is paused before their slow replies arrive.
    at("receive MsgReadIndex", { member = old, nth = 1 }, function()
      c:link(near, old, { latency = 2.5*s })
      c:link(far, old, { latency = 3.2*s })
    end)
    writer:async("get", "door")
    sleep(160*ms)
    old:pause()
    sleep(2.2*s)
    writer:async("put", "door", "shut")
    sleep(200*ms)
    old:resume()
    sleep(200*ms)
    reader:get("door")
    for _, m in ipairs { near, far } do c:link(m, old, { latency = 1*ms }) end
  end,
}
