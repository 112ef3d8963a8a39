-- Three members of store.c, whose requests all go to the first. From the third second on, the last one shows the flaw.
return function(flaw)
  local first

  local function call(m, kind, key, value)
    if m.name == "m3" and now() > 3*s then flaw(kind, key) end
    return tcp(first, 7000):send(key, " ", value, "\n"):read_line():match(".+")
  end

  return {
    name = "store", programs = { "./store" }, ready = 7000, poll = 500*ms,
    guarantees = { "history", "durability", "progress" },
    start = function(m)
      if m.name == "m1" then first = m end
      return { "store" }
    end,
    leader = function() return "m1" end,
    get = function(m, key) return call(m, "get", key, "") end,
    put = function(m, key, value) return call(m, "put", key, value) == value end,
  }
end
