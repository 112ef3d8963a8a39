# The same settings as etcd.env.
name: 'one'
data-dir: /var/lib/etcd
wal-dir:
heartbeat-interval: 250
election-timeout: 5000
quota-backend-bytes: 0
backend-batch-interval: 50000000
max-txn-ops: 256
pre-vote: yes
proxy: off
client-transport-security:
  cert-file:
  auto-tls: false
peer-transport-security:
  client-cert-auth: false
log-outputs: [stderr]
auto-compaction-retention: "8"
