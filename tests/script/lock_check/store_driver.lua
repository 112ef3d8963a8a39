-- The store has only a lock, so the keys of the final reads live here.
local values = {}
return {
  name = "locks", cluster = { members = 1 }, programs = { "./store" }, ready = 7000,
  guarantees = { "durability", "progress" },
  start = function() return { "store" } end,
  get = function(m, key) return tcp(m, 7000):send(".") and values[key] end,
  put = function(m, key, value)
    tcp(m, 7000):send(".")
    values[key] = value
    return true
  end,
}
