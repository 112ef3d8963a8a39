-- A follower keeps an entry in memory although its write has failed. The next entry then leaves a gap in the file.
scenario "a follower's write fails once, and the follower restarts later" {
  seeds = 1,
  run = function(c)
    c:await_healthy()
    local client, follower = c:client { endpoints = c:leader() }, c:followers()[1]
    follower:disk { error = { write = 1 } }
    expect(client:put("first", "1"))
    follower:disk { error = { write = 0 } }

    expect(client:put("second", "2"))
    sleep(E)
    follower:crash()
    follower:restart()
    c:await_healthy()
  end,
}
