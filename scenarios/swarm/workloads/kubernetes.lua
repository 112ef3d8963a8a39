-- How Kubernetes uses etcd: list, then watch from the listed revision; update and delete by
-- compare-and-swap; attach some objects to leases; compact periodically.

local kubernetes = {}

local FIRST, LAST = "/registry/pods/", "/registry/pods0"

-- List in pages at one revision.
---@param cli faultline.client
---@param cache table<string, integer> modification revision by key
---@return integer? revision
local function list(cli, cache)
  local from, revision = FIRST, nil
  for key in pairs(cache) do cache[key] = nil end
  repeat
    local page = cli:range(from, LAST, { limit = 3, rev = revision })
    if not page then return nil end
    revision = revision or page.revision
    for _, record in ipairs(page) do cache[record.key], from = record.mod_revision, record.key .. "\0" end
  until not page.more
  return revision
end

-- Keep the cache current, and list again when the watch fails.
---@param swarm swarm.state
---@param cli faultline.client
---@param cache table<string, integer>
local function reflect(swarm, cli, cache)
  while not swarm.is_over do
    local revision = list(cli, cache)
    local watch = revision and cli:watch(FIRST, { ["end"] = LAST, rev = revision + 1, prev_kv = true,
                                                  progress = true, require_leader = true })
    while watch and not swarm.is_over do
      local event, err = watch:next { within = 1*s }
      if event then
        cache[event.key] = event.type ~= "delete" and event.mod_revision or nil
      elseif err.code ~= "timeout" then
        break
      end
    end
    if watch then watch:cancel() end
    sleep(500*ms)
  end
end

---@param swarm swarm.state
---@param cli faultline.client
function kubernetes.run(swarm, cli)
  local cache, compact_to, compacted_at = {}, nil, now()
  spawn(reflect, swarm, cli, cache)
  swarm:work(400*ms, function()
    local key = FIRST .. random(6)
    local lease = random(10) == 1 and cli:grant(3*s) or nil
    local write = cache[key] and random(3) == 1 and { "delete", key }
      or { "put", key, unique_value(now()), { lease = lease } }
    local reply = cli:txn { compare = { { key, "mod", "=", cache[key] or 0 } }, success = { write },
                            failure = { { "get", key } } }
    if reply and now() - compacted_at > 2*s then
      if compact_to then cli:compact(compact_to) end
      compact_to, compacted_at = reply.revision, now()
    end
  end)
end

return kubernetes
