-- etcd's v3 API: every call, and the meaning of every field of its request. tests/scenarios/swarm/schema.py compares
-- this with the protobuf descriptors inside an etcd binary.
--
-- A field's type is a message of this file or a domain of values.lua. `[]` makes it a list, and `!` makes it present in
-- every request. A request has one of the fields that end with `|`.
--
-- No request has an undefined value of an enumeration, and none changes the membership of a voter.

local schema = {}

---@type table<string, table<string, string>>
schema.messages = {
  Range = {
    key = "key!", range_end = "range_end", limit = "limit", revision = "read_revision", sort_order = "sort_order",
    sort_target = "sort_target", serializable = "flag", keys_only = "flag", count_only = "flag",
    min_mod_revision = "revision", max_mod_revision = "revision", min_create_revision = "revision",
    max_create_revision = "revision",
  },
  Put = {
    key = "key!", value = "value!", lease = "lease", prev_kv = "flag", ignore_value = "flag", ignore_lease = "flag",
  },
  DeleteRange = { key = "key!", range_end = "deleted_end", prev_kv = "flag" },
  Compare = {
    key = "key!", range_end = "range_end", result = "relation!", target = "compare_target!", version = "limit|",
    create_revision = "revision|", mod_revision = "revision|", value = "value|", lease = "lease|",
  },
  Operation = {
    request_range = "Range|", request_put = "Put|", request_delete_range = "DeleteRange|", request_txn = "Txn|",
  },
  Txn = { compare = "Compare[]!", success = "Operation[]!", failure = "Operation[]" },
  WatchCreate = {
    key = "key!", range_end = "range_end", start_revision = "revision!", progress_notify = "flag",
    filters = "filter[]", prev_kv = "flag", watch_id = "watch_id", fragment = "flag",
  },
  WatchCancel = { watch_id = "watch_id!" },
  Watch = { create_request = "WatchCreate|", cancel_request = "WatchCancel|", progress_request = "Empty|" },
  Empty = {},
  UserOptions = { no_password = "flag!" },
  Permission = { permType = "access!", key = "key!", range_end = "range_end" },
  LeaderKey = { name = "queue!", key = "queue_key!", rev = "revision!", lease = "queue_lease!" },
}

---@class swarm.call
---@field path string of the JSON gateway, after /v3/
---@field fields table<string, string>
---@field touches string the kinds of object for which it contends, separated by spaces
---@field is_stream? boolean it takes several requests
---@field may_wait? boolean a healthy member need not complete it

local messages = schema.messages

---@param path string
---@param touches string
---@param fields? table<string, string>
---@param traits? table further fields of the call
---@return swarm.call
local function call(path, touches, fields, traits)
  local result = traits or {}
  result.path, result.touches, result.fields = path, touches, fields or {}
  return result
end

-- Raft drops a change of membership without an answer while another one is pending.
---@param verb string
---@param fields table<string, string>
---@return swarm.call
local function change(verb, fields) return call("cluster/member/" .. verb, "member", fields, { may_wait = true }) end

---@type table<string, swarm.call>
schema.calls = {
  Range = call("kv/range", "key store", messages.Range),
  Put = call("kv/put", "key lease watch store", messages.Put),
  DeleteRange = call("kv/deleterange", "key lease", messages.DeleteRange),
  Txn = call("kv/txn", "key store", messages.Txn),
  Compact = call("kv/compaction", "store", { revision = "revision!", physical = "flag" }),
  Watch = call("watch", "watch", messages.Watch, { is_stream = true, may_wait = true }),

  LeaseGrant = call("lease/grant", "lease", { TTL = "ttl!", ID = "lease!" }),
  LeaseRevoke = call("lease/revoke", "lease queue", { ID = "lease!" }),
  LeaseKeepAlive = call("lease/keepalive", "lease", { ID = "lease!" }, { is_stream = true }),
  LeaseTimeToLive = call("lease/timetolive", "lease", { ID = "lease!", keys = "flag!" }),
  LeaseLeases = call("lease/leases", "lease"),

  MemberAdd = change("add", { peerURLs = "peer_urls!", isLearner = "is_learner!" }),
  MemberRemove = change("remove", { ID = "absent_member!" }),
  MemberUpdate = change("update", { ID = "absent_member!", peerURLs = "peer_urls!" }),
  MemberPromote = change("promote", { ID = "absent_member!" }),
  MemberList = call("cluster/member/list", "member", { linearizable = "flag" }),
  MoveLeader = call("maintenance/transfer-leadership", "member", { targetID = "absent_member!" }, { may_wait = true }),

  Alarm = call("maintenance/alarm", "store", { action = "alarm_action!", memberID = "member!", alarm = "alarm!" }),
  Status = call("maintenance/status", "store member"),
  Defragment = call("maintenance/defragment", "store"),
  Hash = call("maintenance/hash", "store"),
  HashKV = call("maintenance/hashkv", "store", { revision = "revision!" }),
  Downgrade = call("maintenance/downgrade", "member", { action = "downgrade_action", version = "version!" }),

  AuthStatus = call("auth/status", "user"),
  Authenticate = call("auth/authenticate", "user", { name = "name!", password = "password!" }),
  UserAdd = call("auth/user/add", "user", {
    name = "name!", password = "password!", options = "UserOptions", hashedPassword = "password",
  }),
  UserGet = call("auth/user/get", "user", { name = "name!" }),
  UserList = call("auth/user/list", "user"),
  UserDelete = call("auth/user/delete", "user", { name = "name!" }),
  UserChangePassword = call("auth/user/changepw", "user", {
    name = "name!", password = "password!", hashedPassword = "password",
  }),
  UserGrantRole = call("auth/user/grant", "user role", { user = "name!", role = "name!" }),
  UserRevokeRole = call("auth/user/revoke", "user role", { name = "name!", role = "name!" }),
  RoleAdd = call("auth/role/add", "role", { name = "name!" }),
  RoleGet = call("auth/role/get", "role", { role = "name!" }),
  RoleList = call("auth/role/list", "role"),
  RoleDelete = call("auth/role/delete", "role", { role = "name!" }),
  RoleGrantPermission = call("auth/role/grant", "role", { name = "name!", perm = "Permission!" }),
  RoleRevokePermission = call("auth/role/revoke", "role", { role = "name!", key = "key!", range_end = "range_end" }),

  Lock = call("lock/lock", "queue", { name = "queue!", lease = "queue_lease!" }, { may_wait = true }),
  Unlock = call("lock/unlock", "queue", { key = "queue_key!" }),
  Campaign = call("election/campaign", "queue", { name = "queue!", lease = "queue_lease!", value = "value" },
                  { may_wait = true }),
  Proclaim = call("election/proclaim", "queue", { leader = "LeaderKey!", value = "value!" }),
  Leader = call("election/leader", "queue", { name = "queue!" }),
  Observe = call("election/observe", "queue", { name = "queue!" }, { may_wait = true }),
  Resign = call("election/resign", "queue", { leader = "LeaderKey!" }),
}

---@type table<string, string> why each of the other calls is not generated
schema.omitted = {
  AuthEnable = "the permission checker stops when another client switches authentication; the boot enables it",
  AuthDisable = "the permission checker stops when another client switches authentication",
  Snapshot = "it has no field, and its reply may exceed the limit of c:http; overlapping_maintenance takes backups",
  RangeStream = "the checkers cannot decode its replies",
}

return schema
