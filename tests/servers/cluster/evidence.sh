#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# evidence.sh PROGRAM: a log passes only on evidence, and a diagnosis risks no data. The files of cases/ are made up.
set -eu
# shellcheck source=tests/servers/cluster/log_lines.sh
. "$(dirname "$0")/log_lines.sh"
cp -r "$here"/cases/* "$here"/operators/n?.env .

# member NAME ID [CLUSTER]: one of three serves.
member() {
    started "$1" "$2"
    line 0 info "$2 switched to configuration voters=(161 178 195)"
    line 1 info "raft.node: $2 elected leader a1 at term 2"
    line 1 info 'published local member to cluster through raft' "\"cluster-id\":\"${3:-f0}\""
}
stops() { line "$1" info 'received signal; shutting down'; }
compacts() { line "$1" info 'finished scheduled compaction' "\"compact-revision\":$2"; }
slow() { for second in $1; do line "$second" warn 'apply request took too long' "\"took\":\"$2\""; done; }
for m in 1:a1 2:b2 3:c3; do member "n${m%:*}" "${m#*:}" >"n${m%:*}.log"; done

test_case "no advice deletes data or founds a cluster"
for folder in restored two-lost three-clusters client-port; do
    reads 1 "^Your cluster is broken.*Keep a copy of each member's data folder.*endpoint status.*op-guide/recovery/" $folder/*
    lacks '[Ww]ipe\|[Dd]elete\|state=new\|found the cluster\|[Ss]tart \(each\|the other\)\|member \(add\|remove\)'
done
has 'listens for clients on that port.*afresh only if the cluster never held data'
reads 1 'n2 is to join a cluster, but reaches none.* Likewise n3' two-lost/*
lacks 'failure-during-bootstrapping'

test_case "an added member with the state new, and one that has moved, get etcd's procedure"
{ started n4 d4 && line 9 warn 'request cluster ID mismatch'; } >added.log
reads 1 'is degraded.*op-guide/runtime-configuration/' n1.log added.log
lacks 'afresh\|member add'
{ cat n3.log && line 9 fatal 'discovery failed' '"error":"bind: cannot assign requested address"'; } >moved.log
reads 1 'is degraded.*member update' n1.log moved.log

test_case "an etcd that is down fails, with its last line"
reads 1 'flags.log:9: "failed to verify flags.*Correct that setting' down/flags.log
reads 1 'k3s.log:3: .*cluster join failed' down/k3s.log
reads 1 'journal.log:2: "open /etc/etcd/peer.key: permission denied" journal.log:3' down/journal.log
reads 1 'n3 was removed from its cluster. removed.log:20' down/removed.log
reads 1 'is broken.*stopped.log:24: "received signal' down/stopped.log
{ cat n1.log && line 9 info 'Running: ' && line 9 info 'the moon is full'; } >new.log
reads 1 'has not served since its last start.*the moon is full' new.log
{ cat n1.log && echo 'flag provided but not defined: -x' && seq 40; } >usage.log
reads 1 'usage.log:6: "flag provided' usage.log
line 30 info 'published local member to cluster through raft' >>usage.log
reads 0 '47 of 47 lines' usage.log

test_case "the exit of etcd's unit counts, but not that of another"
sed 's/^/Nov 14 22:13:21 a etcd[7]: /' n1.log >unit.log
printf 'Nov 14 22:14:00 a %s\n' 'systemd[1]: etcd-backup.service: Main process exited' 'other[9]: panic: x' >>unit.log
reads 0 'other programs wrote 2' unit.log
echo 'Nov 14 22:15:00 a systemd[1]: etcd.service: Main process exited, code=killed, status=9/KILL' >>unit.log
reads 1 'has not served since it exited.*9/KILL' unit.log

test_case "an excerpt needs a line that shows work, and a start more than a leader"
line 5 warn 'the moon is full' >excerpt.log
reads 3 'No line shows.*excerpt.log:1: "the moon is full"' excerpt.log
compacts 9 100 >>excerpt.log
reads 3 'neither a write nor the state of the alarms' excerpt.log
compacts 10 200 >>excerpt.log
reads 0 '1 warning like excerpt.log:1: "the moon is full"' excerpt.log
{ started n1 a1 && line 900 warn 'the moon is full'; } >filtered.log
reads 3 'No line shows that n1 has served' filtered.log
grep -v published n1.log >early.log
reads 3 'No line shows that n1 has served' early.log

test_case "a request that times out cancels earlier proof, until later work"
reads 3 'has served since a request timed out' timeouts.log
for number in 2 3 4; do
    sed -n "1p; ${number}p" timeouts.log >one.log
    reads 3 'since a request timed out' one.log
done
times_out() { line "$1" warn 'timed out waiting for read index response'; }
{ cat n1.log && times_out 100; } >late.log
reads 3 'n1 has served since a request timed out' late.log n2.log n3.log
compacts 100 7 >>late.log
reads 0 incidents late.log
{ cat n1.log && line 98 info 'raft.node: a1 changed leader from a1 to b2 at term 3' && times_out 100; } >deposed.log
reads 0 incidents deposed.log

test_case "a second of log proves no daily rate"
reads 3 '2 slow requests' second.log
gives 3 'cover too little time' run --cluster n1.log --seeds 1 --jobs 1 --filter 'no fault'
has 'The objective is not judged'

test_case "the loss of a minority is degraded, and of a majority broken"
for n in 2 3; do { cat n$n.log && stops 20; } >stopped$n.log; done
reads 1 '^Your cluster is degraded' n1.log n2.log stopped3.log --db degraded.db
lacks broken
gives 1 'is degraded' report degraded.db -o degraded.html
lacks 'is broken' degraded.html
reads 1 '^Your cluster is broken' n1.log stopped2.log stopped3.log
reads 1 'do not show whether the others serve' stopped3.log

test_case "a member that the others have removed counts only if it starts again"
{ cat n1.log && line 19 info 'removed member' '"removed-remote-peer-id":"c3"'; } >remover.log
reads 0 incidents remover.log stopped3.log
reads 1 'is degraded.*n3 was removed' remover.log down/removed.log

test_case "a replayed removal of a member's former id does not hide its death"
{ cat n3.log && line 30 info 'starting an etcd server' '"name":"n3"'
    line 30 info 'starting local member' '"local-member-id":"d4"'
    line 31 info 'published local member to cluster through raft'; } >replaced.log
{ cat remover.log && line 60 info 'starting an etcd server' '"name":"n1"'
    line 60 info 'removed member' '"removed-remote-peer-id":"c3"'
    line 61 info 'published local member to cluster through raft'
    line 70 warn 'prober detected unhealthy status' '"remote-peer-id":"d4","error":"connection refused"'; } >replay.log
reads 1 'n1 could not reach n3' replay.log replaced.log

test_case "a member's absence ends when it serves again"
link() { line "$1" warn "peer became $2" "\"peer-id\":\"$3\""; }
returns() {
    line "$1" info 'starting an etcd server' "\"name\":\"$2\""
    line $(($1 + 1)) info 'published local member to cluster through raft' "\"local-member-id\":\"$3\""
}
{ cat n1.log && link 30 inactive b2 && link 32 active b2 && link 40 inactive c3 && link 42 active c3; } >rolled1.log
{ returns 31 n2 b2 && link 39 inactive c3 && link 42 active c3; } >rolled2.log
returns 41 n3 c3 >rolled3.log
reads 0 'incidents in the logs: a follower fails (2)' rolled?.log

test_case "members must have one cluster id, and ids of their own"
reads 1 'cluster ids are f1 on n1 (n1.log:5), f2 on n2' three-clusters/* n?.env
lacks 'tokens agree'
cat three-clusters/* >joined.log
reads 1 'serve different clusters' joined.log
sed 's/"n1"/"n2"/' three-clusters/n1.log >twin.log
reads 1 'n1, n2 have the same member id' three-clusters/n1.log twin.log

test_case "logs outrank the initial lists, but not a listener"
reads 0 '3 members.*as after kubeadm upgrade' upgraded/*
reads 0 'as after kubeadm upgrade' upgraded/* n?.log
reads 1 'lists only itself' upgraded/* three-clusters/n1.log
sed 's/TOKEN=one/TOKEN=two/' n2.env >token.env
reads 1 'another token' n1.env token.env n3.env
reads 0 'ignores its initial settings.*token.env:8' n1.env token.env n3.env n?.log
sed -i '/LISTEN_PEER/s/192.0.2.2/127.0.0.1/' token.env
reads 1 'n2 listens for peers only on' n1.env token.env n3.env n?.log
lacks 'is broken'

test_case "many slow requests outrank an assumed disk, and a few are listed"
gives 3 '20 slow requests, the longest 5 s' run --cluster slow.log --seeds 1 --jobs 1 --filter 'no fault' --db slow.db
has 'The objective is not judged'
has '/metrics'
lacks 'rites \(would \)\?take\|No fsync'
gives 3 '20 slow requests' report slow.db -o slow.html
reads 0 '20 slow requests' slow.log metrics.txt
{ cat n1.log && slow '100 9000 30000' 3s && slow "$(seq 40000 2000 80000)" 120ms; } >few.log
gives 0 '24 slow requests, the longest 3 s' run --cluster few.log --seeds 1 --jobs 1 --filter 'no fault'
has 'Writes would take .*, if the disks are as fast as assumed'
slow "$(seq 90000 90020)" 800ms >>few.log
reads 3 '45 slow requests' few.log
{ cat n1.log && line 9 info 'raft.node: a1 lost leader a1 at term 2' && slow "$(seq 14 30)" 5s; } >waited.log
line 31 info 'raft.node: a1 elected leader a1 at term 3' >>waited.log
reads 0 '17 warnings like' waited.log
for minute in $(seq 10 29); do
    echo "Mar 01 00:$minute:00 a etcd[7]: read-only range request \"key:took too long (9s)\" with result \"\" took too long (2.5s) to execute"
done >old.log
reads 3 '20 slow requests, the longest 2.5 s' old.log

test_case "a file that was hardly understood is not judged"
reads 3 '0 of 8 lines were understood.*connection refused' rke2.log
reads 3 '1 of 3 lines were understood' german.log
sed 's/.*etcd.7.: //' german.log >cat.log
reads 3 '1 of 3 lines were understood' cat.log
sed '1,2s/^[^ ]*/Feb/' german.log >month.log
reads 3 'not the last ones' month.log
{ seq 20 && cat n1.log; } >noise.log
reads 3 '5 of 25 lines were understood' noise.log
sed 's/^[^ ]* 01 \([^ ]*\)/Sat 2025-03-01 \1 UTC/' german.log >full.log
reads 1 'reached the quota' full.log

test_case "an alarm whose end is not logged ends when the revisions advance"
reads 0 'n1 had an alarm' alarm-3.6.log
sed 's/"compact-revision":[0-9]*/"compact-revision":9/' alarm-3.6.log >stuck.log
sed 's/"failed to apply request"/"alarm raised","alarm":"NOSPACE"/' alarm-3.6.log >raised.log
for file in stuck.log raised.log; do reads 1 'refuses writes' $file; done

test_case "JSON with any spacing and order, colours, and any line ends"
python3 -c 'import json
for line in open("compact.log"):
    print(json.dumps(json.loads(line), sort_keys=True, separators=(",", ":")))' >sorted.log
tr '\n' '\r' <compact.log >mac.log
sed 's/$/\r/' compact.log | iconv -t UTF-16 >wide.log
sed 's/^/\x1b[36metcd1  | \x1b[0m/' compact.log >coloured.log
sed 's/ /\xc2\xa0/g' spaced.log >pasted.log
for file in compact spaced pasted sorted mac wide coloured; do reads 1 "quota. $file.log:4: .* 4 of 4 lines" $file.log; done
{ echo '# A comment' && cat client-port/n2.env; } | tr '\n' '\r' >mac.env
iconv -t UTF-16 <mac.env >wide.env
for file in mac.env wide.env; do reads 1 "$file:7: n2 tells its peers" client-port/n1.env $file; done

test_case "a diagnosis appears once and whole, without the table"
for n in $(seq 9); do { started "m$n" "$n" && line 1 fatal "failure $(seq -s ' ' "$n" 70)"; } >"many$n.log"; done
gives 1 'm9 exited' run --cluster many?.log --seeds 1 --jobs 1 --filter crashes --json r.json --html r.html
is "the number of diagnoses" 1 "$(grep -c 'm1 exited' out)"
lacks 'writes stop'
lacks 'table class="failures"' r.html
has 'm9 exited' r.json
metric write_gap 0 10
reads 1 'm9 exited' many?.log -v
finish
