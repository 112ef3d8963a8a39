-- Consul's servers, with its key-value store, and its sessions as leases. README.md explains the settings.
local SETTINGS = [[{
  "disable_update_check": true, "performance": { "raft_multiplier": 1 }, "autopilot": { "cleanup_dead_servers": false },
  "raft_snapshot_threshold": 50, "raft_snapshot_interval": "5s", "raft_trailing_logs": 10
}]]

return {
  name = "consul", install = "faultline server --get consul", version = { "consul", "version" },
  start = "consul agent -server -node {name} -node-id 00000000-0000-4000-8000-00000000000{id} -bind {address} "
    .. "-client 0.0.0.0 -data-dir /data -config-file settings.json -bootstrap-expect {count} -retry-interval 1s "
    .. "<others -retry-join {address}>",
  files = { ["settings.json"] = SETTINGS }, modes = { "bootstrap" }, tolerates = { interrupted_bootstrap = false },

  put = "PUT :8500/v1/kv/{key} {value}",
  get = "GET :8500/v1/kv/{key}?consistent&raw",
  delete = "DELETE :8500/v1/kv/{key}",

  setup = 'PUT :8500/v1/catalog/register {"Node":"app","Address":"127.0.0.1"}', min_ttl = 10,
  grant = 'PUT :8500/v1/session/create {"Node":"app","TTL":"{ttl}s","Behavior":"delete","LockDelay":"0s","Checks":[]}',
  put_with_lease = "PUT :8500/v1/kv/{key}?acquire={lease} {value}", sticky_leases = true, ttl_factor = 2,
  renew = "PUT :8500/v1/session/renew/{lease}",
  revoke = "PUT :8500/v1/session/destroy/{lease}",

  compact = "GET :8500/v1/snapshot?stale", -- The member takes a snapshot of its own state in order to send it.
  remove_member = "PUT :8500/v1/agent/force-leave/{name}", stop_before_remove = true,
  members = "GET :8500/v1/operator/raft/configuration?stale", replies = { voter = '"Voter":true' },
}
