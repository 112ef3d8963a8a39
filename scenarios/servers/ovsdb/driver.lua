-- Clustered OVSDB, the database of Open vSwitch and OVN, with one table of keys and values.
local SCHEMA = [[{"name": "kv", "version": "1.0.0",
  "tables": {"t": {"isRoot": true, "columns": {"k": {"type": "string"}, "v": {"type": "string"}}}}}]]
local TRANSACT = ':6640 {"method":"transact","id":1,"params":["kv",%s]}'
local DELETE = '{"op":"delete","table":"t","where":[["k","==","{key}"]]}'
local CONTROL = "ovs-appctl -t /tmp/control "

---Only the section "Servers" lists voters. A server that is still being added has a similar line before it.
---@return string[] addresses
local function list_voters()
  local status = exec { "ovs-appctl", "-t", "/tmp/control", "cluster/status", "kv" }
  local voters = {}
  for address in (status.stdout:match "\nServers:\n(.*)" or fail(status.stderr)):gmatch " at tcp:([%d.]+):" do
    table.insert(voters, address)
  end
  return voters
end

return {
  name = "ovsdb", install = "faultline server --get ovsdb", version = { "ovsdb-server", "--version" },
  start = "./start.sh tcp:{address}:6644 {join}", join = "<others tcp:{address}:6644>",
  programs = { "ovsdb-server", "ovsdb-tool" }, files = { ["kv.ovsschema"] = SCHEMA }, modes = { "bootstrap" },

  put = TRANSACT:format(DELETE .. ',{"op":"insert","table":"t","row":{"k":"{key}","v":"{value}"}}'),
  get = TRANSACT:format('{"op":"select","table":"t","columns":["v"],"where":[["k","==","{key}"]]}'),
  stale_reads = true,

  compact = CONTROL .. "ovsdb-server/compact",
  leave = CONTROL .. "cluster/leave kv",
  remove_member = CONTROL .. "cluster/kick kv tcp:{address}:6644",
  members = list_voters,
  -- The server probes a client that has waited for 5 s, and cancels its request when the leader changes.
  replies = { refused = { '{"id":"echo","method":"echo","params":{}}', '{"error":"canceled","id":#}' } },
}
