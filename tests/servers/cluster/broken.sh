#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, sanitized): PROGRAM
# broken.sh PROGRAM: logs and metrics of a broken cluster fail every campaign, and those of a repaired one do not.
# The wordings are those of etcd 3.4.23 and 3.5.30.
set -eu
# shellcheck source=tests/servers/cluster/log_lines.sh
. "$(dirname "$0")/log_lines.sh"

test_case "a mismatch of cluster ids costs no member its data"
{ serves n1 a1 && line 9 warn 'request cluster ID mismatch'; } >n1.log
{ started n3 c3 && line 9 warn 'request cluster ID mismatch'; } >n3.log
reads 1 'degraded.* n3 and a peer belong to different clusters' n1.log n3.log
tail -n 1 n1.log >excerpt.log
grep -v 'local member' n3.log >restarted.log
for file in n1.log excerpt.log restarted.log; do
    reads 1 'do not show which has your data' $file
    ! grep -qi wipe out || fail "$file may have the only data"
done
line 10 info 'peer became active' '"peer-id":"c3"' >>n1.log
reads 0 'the bootstrap fails (1)' n1.log

test_case "the report leads with the finding, whichever scenarios run"
{ serves n1 a1 && line 9 warn 'alarm raised' '"alarm":"NOSPACE","error":"<b>"'; } >full.log
ends 1 run --cluster full.log --filter stalls --db r.db --junit r.xml --json r.json
is "the first line" 'Your cluster is broken.' "$(grep -v ' runs$' said | head -n 1)"
is "the last line" 'violated: see the diagnosis of your cluster above' "$(tail -n 1 said)"
! grep -q 'is met\|: met\|\.lua:\|replay' said || fail "the report shows a pass, or internals"
has 'your cluster works' r.xml
has 'alarm disarm' r.json
ends 1 report r.db -o r.html
has 'alarm raised: &lt;b' r.html
! grep -q 'raised: <b>' r.html || fail "a log's text became markup"

test_case "an alarm lasts until it is disarmed"
line 20 info 'alarm disarmed' '"alarm":"NOSPACE"' >>full.log
reads 0 'another failure: n1 had an alarm' full.log
echo 'May 26 06:59:12 a etcd[9]: failed to apply request "put:<>" with response "" took (4ms) to execute, err is etcdserver: no space' >old.log
reads 1 'reached the quota' old.log
line 1 warn 'failed to apply request' '"request":"key:etcdserver: no space","error":"lease not found"' >key.log
line 2 info 'saved snapshot' >>key.log
reads 0 'incidents in the logs: none' key.log

test_case "certificates that stay rejected, but not a client's mistake or a health check"
rejects() { for second in $1; do line "$second" warn "rejected connection$2" "\"error\":\"${3:-remote error: tls: bad certificate}\""; done; }
rejects '1 2' '' >tls.log
reads 1 'kept failing over a certificate' tls.log
{ serves n1 a1 && rejects '50 51' ' on peer endpoint'; } >tls.log
reads 1 'kept failing over a certificate' tls.log
{ serves n1 a1 && rejects "$(seq 20 10 90)" ' on client endpoint'; } >tls.log
reads 1 'kept failing over a certificate' tls.log
{ serves n1 a1 && rejects '20 55 90' ' on client endpoint'; } >tls.log
reads 1 'kept failing over a certificate' tls.log
{ serves n1 a1 && rejects '20 90' ' on client endpoint'; } >tls.log
reads 0 'another failure (1)' tls.log
{ serves n1 a1 && rejects '20 55 90' ' on client endpoint' && line 200 info 'finished scheduled compaction' '"took":"1ms"'; } >tls.log
reads 0 'another failure (1)' tls.log
{ serves n1 a1 && rejects '50 51 52' ''; } >tls.log
reads 0 'another failure (1)' tls.log
{ serves n1 a1 && rejects "$(seq 20 10 90)" '' EOF; } >tls.log
reads 0 'incidents in the logs: none' tls.log

test_case "a peer that stays unreachable, but not one that returned or was removed"
{ serves n1 a1 && line 20 warn 'peer became inactive (message send to peer failed)' '"peer-id":"b2"'; } >down.log
reads 1 'n1 could not reach b2 when the log ended' down.log
{ cat down.log && line 25 info 'peer became active' '"peer-id":"b2"' && line 28 warn 'prober detected unhealthy status' '"remote-peer-id":"b2"'; } >back.log
{ cat down.log && line 25 info 'removed member' '"removed-remote-peer-id":"b2"'; } >removed.log
{ cat down.log && line 25 info 'received signal; shutting down'; } >stopped.log
for file in back.log removed.log; do reads 0 incidents $file; done
reads 1 'n1 has not served since it was told to stop' stopped.log
lacks 'could not reach'

test_case "a partition whose end etcd 3.5 does not log"
silent() { line "$1" warn 'prober detected unhealthy status' "\"remote-peer-id\":\"$2\",\"error\":\"i/o timeout\""; }
{ serves n1 a1 && silent 30 b2 && silent 35 b2; } >near.log
{ serves n2 b2 && line 20 info 'raft.node: b2 lost leader a1 at term 2' && silent 30 a1; } >far.log
reads 1 'n1 could not reach b2' near.log
reads 1 'n2 had no leader' near.log far.log
line 33 info 'raft.node: b2 elected leader a1 at term 2' >>far.log
reads 0 incidents near.log far.log
line 50 info 'compact tree index' >>near.log
reads 0 incidents near.log

test_case "a silent leader that is missed only when it returns"
{ serves n1 a1 && line 36 info 'starting an etcd server' && line 37 info 'published local member to cluster through raft'; } >former.log
{
    serves n2 b2 && line 20 info 'raft.node: b2 changed leader from a1 to b2 at term 3'
    line 35 warn 'peer became inactive' '"peer-id":"a1"' && line 37 info 'peer became active' '"peer-id":"a1"'
} >next.log
reads 0 'the leader fails: n1 went down' former.log next.log

test_case "one second of a failed bootstrap"
{ line 1 info 'a1 is starting a new election at term 62949' && line 1 warn 'failed to publish local member to cluster through raft'; } >short.log
reads 1 'a1 had not begun to serve.*a1 heard from no leader' short.log -v

test_case "unknown errors are listed"
{ serves n1 a1 && line 5 error 'the moon is at 1a2b' && line 90 error 'the moon is at 77'; } >odd.log
reads 0 'unexplained: 2 errors until 2023-11-14 22:14:50, such as odd.log:6: "the moon is at 77"' odd.log

test_case "any prefix, but not the newest line first"
for prefix in '192.0.2.1: ' 'etcd-a etcd ' '16:57:52 etcd1 | '; do
    sed "s/^/$prefix/" down.log >prefixed.log
    reads 1 'n1 could not reach b2' prefixed.log
done
for second in 9 7 5 3 1; do line $second info idle; done >reversed.log
reads 2 'newest lines first' reversed.log

test_case "metrics of a member without a leader, or with a full database"
python3 "$here/make_pages.py"
{ cat m2.txt && echo 'etcd_server_has_leader 0'; } >lost.txt
reads 1 'lost.txt:[0-9]*: the member has no leader' lost.txt
sed 's/^\(etcd_mvcc_db_total_size_in_bytes\) .*/\1 4.3e+09/' m2.txt >full.txt
reads 1 'full.txt:[0-9]*: the database has reached its quota.*alarm disarm' full.txt
sed 's/^\(etcd_mvcc_db_total_size_in_bytes\) .*/\1 4.2e+09/' m2.txt >nearly.txt
reads 0 '3.91 GiB of data' nearly.txt

test_case "metrics with a member that is down, but not one that was replaced"
sed '/active_peers.*Remote="fd/s/1$/0/' m2.txt >down.txt
ends 1 run --cluster down.txt --filter 'follower crashes' --seeds 1
has 'reaches only 2 of 3 members' said
has 'is degraded' said
! grep -q 'Add a third' said || fail "the cluster has three members"
reads 0 ': 2 members' down.txt --param members=2
{ cat m1.txt && echo 'etcd_network_active_peers{Local="8e9e05c52164694d",Remote="dead"} 0'; } >replaced.txt
reads 0 'takes it to be removed' replaced.txt

test_case "the files of a glob"
: >m4.txt
reads 2 'm4.txt: found an empty file' m1.txt m4.txt
printf 'server: https://192.0.2.1:6443\ntoken: a\n' | tee s2.yaml >s3.yaml
reads 0 's2.yaml, s3.yaml: 3 members' s2.yaml s3.yaml
finish
