-- 3.4 saves its consistent index only with a write to the store, but saves alarms at once. A member that restarts
-- after an alarm was cleared therefore replays the writes that the alarm rejected, and this time applies them.
scenario "a member restarts after a space alarm was cleared" {
  seeds = 10,
  cluster = { quota = 256*KiB },
  run = function(c)
    c:await_healthy()
    local client = c:client()
    repeat
      client:put("large", ("x"):rep(16*KiB))
      sleep(100*ms)
    until #assert(client:alarms()) > 0
    expect(client:compact(assert(client:delete("large")))) -- The deletion moves the saved index past the alarm.
    sleep(500*ms)
    for _, m in ipairs(c:members()) do m:defrag() end -- Requests now pass the quota, and fail only on the alarm.
    expect(not client:put("rejected", "x"))
    expect(client:disarm())
    sleep(500*ms)
    c[1]:crash()
    c[1]:restart()
    c:await_healthy()
    for _, m in ipairs(c:members()) do c:client { endpoints = m }:get("rejected") end
  end,
}
