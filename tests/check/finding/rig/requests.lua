-- SPDX-License-Identifier: Apache-2.0
-- Requests, results and events of etcd's API. `more` adds fields of the C structure.
local api = { LEASE = 7 }

function api.get(key, more) return with({ kind = "range", key = key }, more) end
function api.put(key, value, more) return with({ kind = "put", key = key, value = value }, more) end
function api.delete(key, more) return with({ kind = "delete_range", key = key }, more) end

function api.txn(compares, success, failure)
  return { kind = "txn", txn = { compares = compares, success = success, failure = failure } }
end

-- Accepts an operation on keys in place of its request.
function api.request(call)
  if call.key or call.txn then return { kind = "kv", op = call } end
  return call
end

function api.lease(verb, more) return with({ kind = "lease_" .. verb, lease = api.LEASE }, more) end

-- The first version of a key.
function api.record(key, value, revision, more)
  return with({ key = key, value = value, mod_revision = revision, create_revision = revision, version = 1 }, more)
end

function api.found(...) return { count = select("#", ...), records = { ... } } end
function api.written(...) return { record = api.record(...) } end

function api.deleted(key, revision, more)
  return { is_delete = true, record = with({ key = key, mod_revision = revision }, more) }
end

function api.member(id, more) return with({ id = id, peer_url = "url" .. id }, more) end

return api
