#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, sanitized): PROGRAM
# logs.sh PROGRAM: --cluster reads etcd's logs, and names the files that it cannot use. truth.sh has real logs.
set -eu
# shellcheck source=tests/servers/cluster/common.sh
. "$(dirname "$0")/common.sh"
cp "$here"/operators/etcd.log .

# [only=FILTER] reads STATUS PATTERN FILE…: the output has the pattern, wherever its lines break.
reads() {
    wanted=$1 text=$2
    shift 2
    ends "$wanted" run --filter "${only:-follower crashes}" --seeds 1 --jobs 1 --cluster "$@"
    tr -s ' \n' ' ' <said >out
    has "$text"
    only=''
}

# line SECOND LEVEL MESSAGE [FIELDS]
line() { printf '{"level":"%s","ts":"2025-03-01T10:00:%02d.000+0200","msg":"%s"%s}\n' "$2" "$1" "$3" "${4:+,$4}"; }

test_case "the settings, members, slow syncs and elections"
only=stalls reads 1 '^etcd.log: 3 members, heartbeat 100 ms, election timeout 1 s fsync: 4 over 1 s on n1, the longest 7.5 s' etcd.log
has 'measured: heartbeat (etcd.log:1), election timeout (etcd.log:1), fsync (etcd.log:6)'
has '2025-03-01 06:10:00: unexplained: the disk of n1 stalled for 7.5 s.* etcd.log:7: "raft.node: a1 elected leader c3 at term 5"'
has 'missed, with 12 a day'
sed 's/"100ms"/"500ms"/; s/timeout":"1s"/timeout":"5s"/' etcd.log >patient.log
reads 0 'heartbeat 500 ms, election timeout 5 s' patient.log

test_case "a log's election timeout need not be whole heartbeats, as in etcd"
sed 's/"500ms"/"300ms"/' patient.log >uneven.log
reads 0 'heartbeat 300 ms, election timeout' uneven.log

test_case "a log without a write may hide an old alarm"
grep -v 'saved snapshot' patient.log >silent.log
reads 3 'neither a write nor the state of the alarms' silent.log

test_case "UTF-16 and the zeros of a power loss change no answer"
cat >start <<'END'
{"level":"info","ts":"2025-05-02T08:00:00Z","msg":"starting an etcd server","name":"m1","heartbeat-interval":"100ms","election-timeout":"1s"}
{"level":"info","ts":"2025-05-02T08:00:01Z","msg":"a1 switched to configuration voters=(161 178 195)"}
{"level":"info","ts":"2025-05-02T08:00:02Z","msg":"raft.node: a1 elected leader a1 at term 2"}
{"level":"info","ts":"2025-05-02T08:00:03Z","msg":"published local member to cluster through raft","local-member-id":"a1"}
{"level":"info","ts":"2025-05-02T08:00:04Z","msg":"saved snapshot","snapshot-index":100001}
END
alarm='{"alarm":"NOSPACE","from":"a1","level":"warn","msg":"alarm raised","site":"Zürich","ts":"2025-05-02T08:30:00Z"}'
slow='{"level":"warn","ts":"2025-05-02T08:16:00Z","msg":"apply request took too long","took":"750.2µs","expected-duration":"500µs"}'
for way in UTF-8 UTF-16; do
    { cat start && echo "$alarm"; } | iconv -f UTF-8 -t $way >alarm.log
    reads 1 'Your cluster is broken' alarm.log
    { cat start && echo "$slow"; } | iconv -f UTF-8 -t $way >slow.log
    reads 0 'the longest 0.00075 s' slow.log
done
{ cat start && printf '{"level":"in' && head -c 100 /dev/zero && echo "$alarm"; } >torn.log
reads 1 'Your cluster is broken' torn.log
iconv -f UTF-16 -t UTF-16LE alarm.log >unmarked.log
reads 2 'found a zero byte' unmarked.log

test_case "as k3s, journalctl and PowerShell save it, and twice"
{
    echo 'Mar 01 00:00:00 a k3s[7]: time="2025-03-01T00:00:00Z" level=info msg="Running kube-apiserver --etcd-servers=https://127.0.0.1:2379 --x=a,b"'
    sed 's/^/Mar 01 00:00:00 a k3s[7]: /' etcd.log
} >k3s
reads 0 'API servers use their local member; .*unexplained (4)' k3s
python3 -c 'import json
for line in open("etcd.log"):
    print(json.dumps({"__REALTIME_TIMESTAMP": "1", "MESSAGE": line.strip()}, separators=(",", ":")))' >journal.json
sed 's/$/\r/' etcd.log | iconv -t UTF-16 >wide.log
cp etcd.log copy.log
for files in journal.json wide.log 'etcd.log copy.log'; do
    # shellcheck disable=SC2086 # It may be two files.
    reads 0 'fsync: 4 over 1 s .*unexplained (4)' $files
done

test_case "etcd 3.4 in a journal, over the turn of a year"
cat >old.log <<'END'
-- Logs begin at Wed 2020-12-30 10:00:00 UTC. --
Dec 31 23:00:00 a etcd[9]: raft2020/12/31 23:00:00 INFO: a1 switched to configuration voters=(161 178 195) learners=(7)
Jan 01 01:00:02 a etcd[9]: sync duration of 1m2.5s, expected less than 1s
Jan 01 01:00:02 a etcd[9]: raft2021/01/01 01:00:02 INFO: raft.node: a1 changed leader from a1 to b2 at term 9
Jan 01 01:00:02 a etcd[9]: saved snapshot at index 100001
END
reads 0 'Jan 01 01:00:02: the leader fails: the disk of a1 stalled for 62.5 s while it led' old.log
has 'measured: members (old.log:2).* 1 leader change in 2 hours'

test_case "elections without a cause in the log are no pass"
grep -v fdatasync etcd.log | awk '{ print } /term/ { sub(/term /, "term 1"); sub(/:10:00/, ":20:00"); print }' |
    awk '{ sub(/term [0-9]*/, "term " NR); print }' >restless.log
only=stalls reads 3 'not judged.*at the times of the incidents above' restless.log

test_case "a bootstrap that has failed, and the same after its repair"
{
    line 1 info 'starting an etcd server' '"name":"n2"'
    line 2 fatal 'discovery failed' '"error":"member b2 has already been bootstrapped"'
} >wiped.log
reads 1 'wiped.log:2: .*Keep a copy.* 2025-03-01 08:00:02: the bootstrap fails: n2 started as a new member' wiped.log -v
{
    line 9 info 'starting an etcd server' '"name":"n2"'
    line 10 info 'published local member to cluster through raft' '"local-member-id":"b3"'
    line 10 info 'saved snapshot'
} >>wiped.log
only='no fault' reads 0 'the bootstrap fails (1)' wiped.log
! grep -q 'Keep a copy' out || fail "the member serves"

test_case "a log that ends without a quorum"
{
    line 1 info 'a1 switched to configuration voters=(161 178 195)'
    for peer in b2 c3; do
        line 2 warn 'peer became inactive (message send to peer failed)' "\"peer-id\":\"$peer\",\"error\":\"connection refused\""
    done
    for second in 3 4; do line $second info 'a1 is starting a new election at term 4'; done
} >lost.log
reads 1 'a1 had no leader when the log ended.*a majority fails: b2, c3 went down' lost.log -v

test_case "a key that quotes a message is no event"
line 1 warn 'apply request took too long' '"request":"key:\"msg\":\"slow fdatasync\",\"took\":\"9s\" cluster ID mismatch"' >key.log
reads 3 'so short a time shows little incidents in the logs: none' key.log

test_case "a changed log does not resume"
reads 0 incidents etcd.log --db r.db
sed -i 's/7.5s/9.5s/' etcd.log
ends 2 run --db r.db --resume

test_case "only the latest events count, and the report says so"
python3 -c 'for n in range(100001):
    print("{\"level\":\"info\",\"ts\":%d,\"msg\":\"peer became active\",\"peer-id\":\"b2\"}" % (1.7e9 + n))' >long.log
reads 3 'the logs have over 100000 events, so only those after 2023-11-15 12:06:39 count' long.log

test_case "damaged logs"
python3 -B "$here/fuzz_logs.py" "$faultline" etcd.log k3s old.log wiped.log lost.log journal.json \
    "$here"/cases/spaced.log "$here"/cases/down/k3s.log "$here"/cases/alarm-3.6.log || fail "see above"

while IFS='|' read -r name text expected; do
    test_case "$name"
    printf '%b\n' "$text" >other
    ends_saying 2 "$expected" run --cluster other
done <<'END'
a journal without etcd|Mar 01 00:00:00 a sshd[7]: Server listening|found a log without a line of etcd; save that of journalctl -u etcd
fio|mytest: (g=0): rw=write\nfio-3.33\nStarting 1 process|found the output of fio
Prometheus|{"status":"success","data":{"resultType":"vector","result":[]}}|found the JSON of a Prometheus query; save curl
RKE|nodes:\n  - address: 192.0.2.1\n    role: [etcd]\nservices:\n  etcd: {}|found RKE's cluster.yml
OpenShift|apiVersion: v1\nkind: Pod\nmetadata:\n  namespace: openshift-etcd\nx: >\n  return 1|starts etcd from a script
etcdctl|http://192.0.2.1:2379, 8e9e05c52164694d, 3.5.30, 20 kB, true|found the output of etcdctl endpoint
Cluster API|apiVersion: x\nkind: KubeadmControlPlane|pass its clusterConfiguration
empty||found an empty file
gzip|\0037\0213\0010|unpack it first
END
finish
