-- A correct store that lives in the driver, behind idle processes. Tests replace parts of it.
local values, owners = {}, {}
local driver = {
  name = "memory", programs = { "./echo" }, ready = 80,
  guarantees = { "history", "durability", "store", "lease", "progress", "failover" },
}

function driver.start() return { "echo" } end

-- `faultline server` rejects operations without any I/O.
local function contact(m) return m.address and tcp(m, 80):send(".") end

local function read(key)
  if owners[key] and owners[key].expiry < now() then return nil end
  return values[key]
end

local function write(key, value, lease)
  if lease and lease.expiry < now() then reject("lease not found") end
  values[key], owners[key] = value, lease
  return true
end

function driver.get(m, key)
  contact(m)
  return read(key)
end

function driver.put(m, key, value, lease)
  contact(m)
  return write(key, value, lease)
end

function driver.delete(_, key) return write(key) end

function driver.cas(_, key, expected, value) return read(key) == expected and write(key, value) end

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
