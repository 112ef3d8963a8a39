-- SPDX-License-Identifier: Apache-2.0
-- kube-apiserver on the cluster, a client that creates and watches objects, and their invariants.
local common = {}

-- The server gives up with status 1 or 255 if etcd is unavailable while it starts, and relies on the kubelet to
-- restart it. Any other exit, such as a panic, ends the shell and is a finding.
local START = [[
key=/tmp/accounts.key
[ -s $key ] || openssl ecparam -name prime256v1 -genkey -noout -out $key || exit
while :; do
  kube-apiserver "$@" --cert-dir=/tmp/certificates --token-auth-file=/etc/tokens.csv \
    --service-account-key-file=$key --service-account-signing-key-file=$key --service-account-issuer=https://a1:6443 \
    --advertise-address=10.0.16.1 --service-cluster-ip-range=10.200.0.0/24
  status=$?
  case $status in 1 | 255) sleep 1 ;; *) exit $status ;; esac
done]]

---@class kubernetes.cluster
---@field server faultline.application
---@field client faultline.application
---@field created table<string, integer> the resource version of each acknowledged object
---@field watched table<string, boolean>
---@field skipped integer[][] ranges of versions that a list covered in place of the watch
---@field version integer the latest that the client has listed or watched
---@field longest_gap number between two acknowledgements

---@param c faultline.cluster
---@return kubernetes.cluster
function common.start(c)
  local server = c:app { "sh", "-c", START, "sh", "--etcd-servers=" .. c:endpoints(),
    files = { ["/etc/tokens.csv"] = "test,admin,1,system:masters\n" } }
  local client = c:app { "python3", "/app/client.py", "work", server.name, fuzz = false }
  local cluster = { server = server, client = client, created = {}, watched = {}, skipped = {}, version = 0,
    longest_gap = 0 }

  local last
  client:on("^created (%S+) at (%d+)", function(_, name, version)
    cluster.created[name] = tonumber(version)
    cluster.longest_gap, last = math.max(cluster.longest_gap, now() - (last or now())), now()
  end)
  client:on("^listed at (%d+)", function(_, version)
    expect(tonumber(version) >= cluster.version, "a list is not older than what the client has seen")
    table.insert(cluster.skipped, { cluster.version, tonumber(version) })
    cluster.version = tonumber(version)
  end)
  client:on("^watched (%S+) at (%d+)", function(_, name, version)
    expect(tonumber(version) > cluster.version, "the watch reports each change once, in order")
    cluster.watched[name], cluster.version = true, tonumber(version)
  end)
  return cluster
end

---The server answers before its start-up hooks have finished, and exits if etcd fails during one.
---@param c faultline.cluster
---@return kubernetes.cluster
function common.boot(c)
  c:await_healthy()
  local cluster = common.start(c)
  for _ = 1, 12 do cluster.client:await("^watched", { within = 60*s }) end
  c:end_boot()
  return cluster
end

---Call it once the faults have ended.
---@param c faultline.cluster
---@param cluster kubernetes.cluster
function common.check(c, cluster)
  for _ = 1, 5 do cluster.client:await("^created", { within = 90*s }) end
  cluster.client:await("^watched", { within = 90*s })
  cluster.client:crash()
  local reader = c:app { "python3", "/app/client.py", "list", cluster.server.name, fuzz = false }
  local present = {}
  for name in reader:await("^names(.*)", { within = 60*s }):gmatch("%S+") do present[name] = true end
  for name, version in pairs(cluster.created) do
    expect(present[name], "no acknowledged object is lost")
    local is_due = version <= cluster.version
    for _, range in ipairs(cluster.skipped) do is_due = is_due and not (version > range[1] and version <= range[2]) end
    expect(cluster.watched[name] or not is_due, "the watch misses nothing")
  end
  record("write_gap", cluster.longest_gap)
  record("relists", #cluster.skipped - 1)
end

return common
