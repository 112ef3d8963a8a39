local function call(m, line) return tcp(m, 7000):send(line, "\n"):read_line() end
return {
  cluster = { members = 1 },
  guarantees = { "history", "durability", "progress", "lease" },
  start = "python3 ttl_store.py",
  get = ":7000 GET {key}",
  put = function(m, key, value, lease)
    if lease then lease.key = key end
    return call(m, ("SET %s %s %d"):format(key, value, lease and lease.ttl or 0)) == "OK"
  end,
  grant = function(_, ttl) return { ttl = ttl } end,
  renew = function(m, lease) return not lease.key or call(m, "TOUCH " .. lease.key) == "OK" end,
  revoke = function(m, lease) return not lease.key or call(m, "DEL " .. lease.key) == "OK" end,
}
