-- SPDX-License-Identifier: Apache-2.0
-- Raft's rules, from the messages on a server's sockets alone.
local box = require "box"

local function send(from, type, more, cluster)
  check.peer_message(from, cluster or 7, with({ type = type, from = from, term = 2 }, more))
end

trips("double vote…for both", function()
  box.begin { is_lossy = unless "it restarts where loss is permitted" }
  send(2, "vote")
  box.restart(2)
  send(2, "vote_resp", { to = 1, reject = unless "it refuses", term = unless("the term is another", 2, 3) })
end)

for _, type in ipairs { "app", "heartbeat", "snap" } do
  trips("two leaders…both sent messages", function()
    box.begin(unless "traffic is not checked" and { observations = "server" })
    local term = unless("the messages only keep a link alive", 2, 0)
    send(1, type, { term = term })
    send(2, type, { term = term }, unless("the clusters differ", 7, 8))
  end)
end

trips("logs differ…with digest", function()
  box.begin()
  for _, data in ipairs { "a", unless("the data is equal", "b", "a") } do
    send(1, "app", { entries = { { index = 1, term = 2, data = data } } })
  end
end)

trips("logs differ…follows term", function()
  box.begin()
  for _, term in ipairs { 1, unless("the terms are equal", 2, 1) } do
    send(1, "app", { index = 4, log_term = term, entries = { { index = 5, term = 2 } } })
  end
end)

trips("leader lacks a committed entry: m1 committed", function()
  box.begin()
  for term = 2, 3 do
    send(1, "app", { term = term, index = term + 1, log_term = term - 1, commit = term + 2,
      entries = { { index = term + 2, term = term } } })
  end
  send(1, "heartbeat", { commit = 4 }) -- A late message of its first term.
  local entry = even_if("its own entry takes that place", { 5, 2 }, { 5, 4 })
  entry = unless("its own entry follows", unless("it probes an earlier entry", entry, { 4, 2 }), { 6, 4 })
  send(2, "app", { term = 4, index = entry[1], log_term = entry[2] }, unless("the clusters differ", 7, 8))
end)
