-- SPDX-License-Identifier: Apache-2.0
return {
  start = "./store.py {name} <others {name}>", modes = { "bootstrap" }, cluster = { members = 3 },
  put = ":7000 PUT {key} {value}", get = ":7000 GET {key}",
  grant = ":7000 GRANT {lease_number} {ttl}", renew = ":7000 RENEW {lease_number}",
  revoke = ":7000 REVOKE {lease_number}", lookup = ":7000 LOOKUP {lease_number}",
  members = ":7000 MEMBERS", replies = { voter = '"voter":true' }, leader = "became leader",
}
