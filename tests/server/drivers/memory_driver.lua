-- A correct store that lives in the driver, behind idle processes. Tests replace parts of it.
local values, owners = {}, {}
local driver = {
  name = "memory", programs = { "./echo" }, ready = 80,
  guarantees = { "history", "durability", "store", "lease", "progress", "failover" },
}

function driver.start() return { "echo" } end

function driver.get(_, key)
  if owners[key] and owners[key].expiry < now() then return nil end
  return values[key]
end

function driver.put(_, key, value, lease)
  if lease and lease.expiry < now() then reject("lease not found") end
  values[key], owners[key] = value, lease
  return true
end

function driver.delete(m, key) return driver.put(m, key) end

function driver.cas(m, key, expected, value) return driver.get(m, key) == expected and driver.put(m, key, value) end

function driver.grant(_, ttl) return { ttl = ttl, expiry = now() + ttl } end

function driver.renew(_, lease)
  if lease.expiry >= now() then lease.expiry = now() + lease.ttl end
  return lease.expiry >= now()
end

function driver.revoke(_, lease)
  lease.expiry = 0
  return true
end

return driver
