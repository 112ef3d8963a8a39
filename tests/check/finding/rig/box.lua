-- SPDX-License-Identifier: Apache-2.0
-- What clients observe of a server with three members, whose inside is hidden.
local api = require "requests"
local box = { CLIENT = 65 }

function box.restart(m)
  box.incarnation = box.incarnation + 1
  check.start(m, box.incarnation)
end

function box.begin(options)
  check.reset(with({ observations = "server peer_traffic users", election_ns = SECOND, sees_compactions = true },
    options))
  box.incarnation, box.last_id, box.revision, box.cluster, box.term = 0, 0, 1, 7, 2
  for m = 1, 3 do box.restart(m) end
end

-- A client sends a request. The returned function delivers the reply, by default with the newest revision.
function box.send(call, m, client, connection)
  local id = box.last_id + 1
  box.last_id, m, client = id, m or 1, client or box.CLIENT
  check.client_sent(client, m, connection or m, { kind = "request", request = with(api.request(call), { id = id }) })

  return function(more)
    local header = { id = id, cluster_id = box.cluster, member_id = m, revision = box.revision, term = box.term }
    if more and more.status then header = { id = id } end -- An error has no header.
    check.client_received(client, { kind = "response", response = with(header, more) })
  end
end

function box.next_revision()
  box.revision = box.revision + 1
  return box.revision
end

function box.write(call, result, m) box.send(call, m) { revision = box.next_revision(), result = result } end
function box.put(key, value, lease) box.write(api.put(key, value, { lease = lease })) end
function box.delete(key) box.write(api.delete(key), { count = 1 }) end

-- A write takes effect, but its reply is lost.
function box.lose(call)
  box.send(call)
  box.next_revision()
end

function box.read(key, record, m) box.send(api.get(key), m) { result = record and api.found(record) } end
function box.compact(revision) box.send { kind = "compact", revision = revision } {} end

function box.grant(ttl, id, m)
  id = id or api.LEASE
  box.send(api.lease("grant", { ttl_s = ttl, lease = id }), m) { lease = id, ttl_s = ttl }
end

-- The keys a, b and c have the revisions 2, 3 and 4.
function box.filled(options)
  box.begin(options)
  box.put("a", "x")
  box.put("b", "y")
  box.put("c", "w")
end

-- Returns a client that reaches m1 through a proxy.
function box.proxied()
  check.client_proxy(box.CLIENT + 9, 1, "m1", 2380)
  return box.CLIENT + 9
end

-- Begins a round of the final reads, by default on m1, and returns its requests.
function box.final_round(more) return check.final_round(with({ members = 1, limit_ns = 240 * SECOND }, more)) end

-- m1 replaces the cluster, from a backup with these fields or by a forced restart.
function box.replace(backup)
  for m = 1, 3 do check.down(m) end
  box.restart(1)
  if not backup then return check.forced(1) end

  backup = with({ index = 9, revision = box.revision }, backup)
  check.restoring(1)
  check.restored(1, backup)
  box.revision = backup.revision + (backup.bump or 0)
end

function box.restore(backup)
  box.send { kind = "backup" } {}
  box.replace(backup or {})
end

return box
