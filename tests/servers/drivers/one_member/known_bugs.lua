-- SPDX-License-Identifier: Apache-2.0
return { { id = "KV-1", title = "The cache of one key is never refreshed", link = "https://example.com/KV-1",
  symptoms = { "history: not linearizable" }, scopes = { "key" },
  cause = function(run)
    local hit = run:select("log", "cache hit")[1]
    return hit and { key = hit.text:match("cache hit (%S+)"), since = hit.time }
  end } }
