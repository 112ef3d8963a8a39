-- Each normalisation of the etcd comparison hides what it must, and no difference just outside that.

local audit = require "etcd.comparison.audit"
local calls = require "etcd.comparison.calls"
local database = require "etcd.comparison.database"
local normal = require "etcd.comparison.normal"

local function reply(name, is_catching_up)
  return function(value) return json.encode(calls.outcome(name, value, is_catching_up)) end
end

local function at_revision(number) return { header = { revision = number } } end

local function lease(has_checkpoints)
  return function(value)
    database.has_checkpoints = has_checkpoints
    return database.record("lease", "id", value)
  end
end

local function record(bucket)
  return function(pair) return database.record(bucket, pair[1], pair[2]) end
end

local function gauges(line) return json.encode(audit.gauges("# TYPE x gauge\netcd_" .. line)) end
local function refusal(text) return { message = "etcdserver: " .. text } end
local function password(salt, role) return { "u1", "$2a$04$" .. salt:rep(53) .. role } end
local function member(id, rest) return { id, ('{"id":%s,"name":"m1"%s}'):format(id, rest or "") } end
local function revision(number) return (">i8"):pack(number) .. "_" .. ("\0"):rep(8) end

for id, host in pairs { ["1111"] = "m1", ["2222"] = "m1", ["3333"] = "m3" } do
  normal.learn { members = { { ID = id, peerURLs = { "http://" .. host .. ":2380" } } } }
end

local any, long = reply "Range", ("x"):rep(300)

-- A view, a value, one that must look the same, and one that must not.
local cases = {
  term = {
    any, { raft_term = "2", revision = "5" }, { raft_term = "3", revision = "5" }, { raft_term = "2", revision = "6" },
  },
  presence = { any, { dbSize = "1", token = "a" }, { dbSize = "2", token = "b" }, { dbSize = "1" } },
  ids = { any, { leader = "1111" }, { leader = "2222" }, { leader = "3333" } },
  ids_in_messages = { any, refusal "no 1111", refusal "no 2222", refusal "no 3333" },
  addresses = { any, refusal "10.0.0.1:401 left", refusal "10.0.0.1:402 left", refusal "10.0.0.1:401 failed" },
  server_version = { any, { version = "3.5.16" }, { version = "3.5.30" }, { version = "3" } },
  unordered = { any, { keys = { "a", "b" } }, { keys = { "b", "a" } }, { keys = { "a", "b", "b" } } },
  ordered = { any, { kvs = { "a", "b" } }, { kvs = { "a", "b" } }, { kvs = { "b", "a" } } },
  long_values = {
    any, { value = long .. "a" .. long }, { value = long .. "a" .. long }, { value = long .. "b" .. long },
  },
  whole_hash = { reply "Hash", { hash = 1 }, { hash = 2 }, {} },
  hash_of_keys = { reply "HashKV", { hash = 1 }, { hash = 1 }, { hash = 2 } },
  expired = { reply "LeaseTimeToLive", { TTL = "1" }, { TTL = "1" }, { TTL = "-1" } },
  forwarded = {
    reply("LeaseTimeToLive", true), at_revision "1", at_revision "2", { header = { revision = "1" }, TTL = "-1" },
  },
  forwarded_stream = {
    reply("LeaseKeepAlive", true), { replies = { at_revision "1" } }, { replies = { at_revision "2" } },
    { replies = { { header = { revision = "1" }, TTL = "5" } } },
  },
  forwarded_in_step = { reply "LeaseTimeToLive", at_revision "1", at_revision "1", at_revision "2" },
  not_forwarded = { reply("Range", true), at_revision "1", at_revision "1", at_revision "2" },
  gauges = { gauges, "mvcc_db_total_size_in_bytes 1", "mvcc_db_total_size_in_bytes 2", "debugging_mvcc_keys_total 1" },
  metrics = {
    function(page) return json.encode(audit.metric_kinds(page)) end,
    "# TYPE etcd_a_total counter\netcd_a_total 1\n# TYPE etcd_b histogram\netcd_b_count 1\n",
    "# TYPE etcd_a_total counter\netcd_a_total 2\n# TYPE etcd_b histogram\netcd_b_count 2\n"
      .. '# TYPE etcd_c_total counter\netcd_c_total{to="m1"} 1\n',
    "# TYPE etcd_a_total counter\netcd_a_total 1\n",
  },
  salt = { record "authUsers", password("a", "r1"), password("b", "r1"), password("a", "r2") },
  checkpoint = { lease(true), "\8\24\16\200\1\24\150\1", "\8\24\16\200\1", "\8\24\16\201\1" },
  lease_id = { record "lease", { "1", "" }, { "1", "" }, { "2", "" } },
  no_checkpoint = { lease(false), "\8\1\16\50", "\8\1\16\50", "\8\1\16\50\24\50" },
  stored_member = { record "members", member "1", member "2", member("1", ',"isLearner":true') },
  stored_alarm = { record "alarm", { "\8\1\16\1", "" }, { "\8\2\16\1", "" }, { "\8\1\16\2", "" } },
  stored_version = { record "cluster", { "v", "3.4.0" }, { "v", "3.5.0" }, { "v", "" } },
  index = { record "meta", { "consistent_index", "1" }, { "consistent_index", "2" }, { "term", "1" } },
  compaction = {
    record "meta", { "finishedCompactRev", revision(4) }, { "finishedCompactRev", revision(4) },
    { "finishedCompactRev", revision(5) },
  },
}

scenario "normalisations" { seeds = 1, cluster = { members = 1 }, run = function(c)
  c:await_healthy()
  for name, case in pairs(cases) do
    local view, value, alike, different = table.unpack(case)
    expect(view(value) == view(alike), name)
    expect(view(value) ~= view(different), name)
  end

  -- engine.sh tests that a tolerance covers only its distance. Without peers, none of theirs applies.
  local alone, of_three = audit.tolerance(0), audit.tolerance(2)
  expect(alone.goroutines[1] == 8 and alone.goroutines.descriptors == 0 and alone.descriptors == 5)
  expect(of_three.goroutines[1] == 8 and of_three.goroutines.descriptors == 2 and of_three.descriptors == 16)
end }
