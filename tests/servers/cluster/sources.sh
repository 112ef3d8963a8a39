#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# sources.sh PROGRAM: where each value of a cluster comes from, and what outranks what.
set -eu
# shellcheck source=tests/servers/cluster/common.sh
. "$(dirname "$0")/common.sh"
cp -r "$here"/operators/* scenarios/examples/metrics/* .

# stalls STATUS PATTERN ARGUMENT…: the output has the pattern, wherever its lines break.
stalls() {
    wanted=$1 text=$2
    shift 2
    ends "$wanted" run --filter "${only:-stalls}" --jobs 1 "$@"
    tr -s ' \n' ' ' <said >out
    has "$text"
    only=''
}

# opens PATTERN ARGUMENT…: the same for the opening lines, which need no estimate.
opens() {
    only='follower crashes'
    stalls 0 "$@" --seeds 1
}

test_case "assumed values are marked, and the others have their lines"
opens '3 members, heartbeat 100 ms (assumed), election timeout 1 s (assumed)' --cluster m1.txt m2.txt m3.txt
has "measured: members (m1.txt:$(grep -n -m 1 '^etcd_network_peer_round_trip_time_seconds_bucket' m1.txt | cut -d: -f1))"
describe 'data = 1*MiB,
cluster = { election = 2*s }'
stalls 0 'stated: election timeout (d.lua:3), data (d.lua:2)' --cluster d.lua

test_case "observed leader changes outrank the model"
stalls 3 'not judged, since the real cluster has had more' --cluster restless.txt --db r.db --junit r.xml
has 'metrics show 150 leader changes a day; the disk does not explain them, so look for restarts'
has 'the simulation explains the leader changes' r.xml
ends 3 report r.db -o r.html
stalls 3 'not judged' --cluster restless.txt --param election=5s
gives 3 '^No change is proposed' sweep --cluster restless.txt --seeds 1 --jobs 1

test_case "a start, a rolling restart and a count near the limit do not"
sed 's/seen_total .*/seen_total 4/' young.txt >rolled.txt
stalls 0 'only 3 in all, as a start or a rolling restart can cause' --cluster rolled.txt
sed 's/seen_total .*/seen_total 16/' restless.txt >near.txt
stalls 0 'The objective is met' --cluster near.txt
sed 's/seen_total .*/seen_total 18/' restless.txt >above.txt
stalls 3 'not judged' --cluster above.txt

test_case "a short page keeps its status, and says how little it shows"
stalls 0 'But 800 syncs show little: rarer stalls could still cause up to [0-9]* a day' --cluster young.txt

test_case "a cluster that meets its objectives gets no other timeout"
gives 0 'it needs no change' sweep --cluster talos.yaml --seeds 1 --jobs 1
has 'heartbeat=100ms --param election=1000ms$'

test_case "the pages outrank the member list of a kubeadm node"
for node in first second; do
    stalls 1 "$node-node.yaml: 3 members" --cluster m1.txt m2.txt m3.txt --cluster $node-node.yaml
    has 'fsync of m3.*missed, with 2[0-9] a day'
    ! grep -q conflict out || fail "a list of the members so far is no conflict"
done

test_case "two members are two, and the advice is a third"
gives 0 '^A follower crashes  *8\.[0-9] s' run --cluster pair.txt --filter 'follower crashes' --seeds 1
has 'Add a third'
describe 'objectives = { write_gap = 5*s }'
gives 1 '^Each of these meets' sweep --cluster pair.txt --cluster d.lua --seeds 1 --jobs 1
is "the cure" '  3 members instead of 2' "$(sed -n '/^Each of these/{n;p}' out)"
stalls 0 '^k3s.yaml: 2 members,' --cluster k3s.yaml --param members=2

test_case "a member that is down counts"
stalls 1 'reaches only 4 of 5 members.*: 5 members,' --cluster one-of-five-down.txt
grep -v known_peers one-of-five-down.txt >older.txt
stalls 1 ': 5 members (assumed),' --cluster older.txt

test_case "conflicts are reported"
echo 'election-timeout: 2000' >etcd.yml
opens 'conflict: election timeout: 1 s is measured in etcd.log:1, but 2 s applies, as stated in etcd.yml:1' \
    --cluster etcd.log --cluster etcd.yml
stalls 1 'conflict: members: 3 is stated in n1.env:7, but 5 applies' --cluster n1.env --cluster one-of-five-down.txt

test_case "the last bucket has no end"
stalls 1 'longest over 8.19 s' --cluster long-stalls.txt --param election=10s --param heartbeat=1s
has 'Expect 4\.[5-9] needless elections a day (95 % interval: 0 to [56]'
stalls 1 'with \([0-9.]*\) a day from .* Expect \1 needless' --cluster long-stalls.txt --param election=5s --seeds 2

test_case "the interval has the error of a small count"
stalls 1 'Expect 30 needless elections a day (95 % interval: 3\.[0-9] to 110), at an assumed 10 syncs' --cluster two-stalls.txt

test_case "one distant peer slows only its own links"
python3 "$here/make_pages.py"
stalls 0 'round trips: m1-m2 2 ms, m1-m3 38.4 ms, m2-m3 38.4 ms' --cluster m1.txt

test_case "nothing is dropped without a word"
describe 'objectives = { write_gap = 12*s }'
opens 'd.lua has no objective for needless elections, so the default of 1 a day does not apply' --cluster m3.txt --cluster d.lua
cp m1.txt copy.txt
stalls 0 'warning: m1.txt and copy.txt are metrics of one member' --cluster m1.txt copy.txt
# shellcheck disable=SC2002 # The pipe is the subject.
cat m1.txt | ends_saying 2 'found a pipe, expected a file' run --cluster /dev/stdin

test_case "distributions' files"
for file in rke2-first-server.yaml rke2-data-dir.yaml kubespray-host.yml; do
    stalls 0 'election timeout 5 s' --cluster config/$file
done
has 'warning: .* does not read election-timeout (line 3) as written'
stalls 0 'election timeout 4 s quota 8 GiB' --cluster config/joined.yaml
stalls 2 'config.yaml.d/50-etcd.yaml has further settings' --cluster config/drop-in/config.yaml
awk 1 config/drop-in/config.yaml config/drop-in/config.yaml.d/* >all.yaml
stalls 0 'election timeout 3 s' --cluster all.yaml
stalls 2 'found a JSON patch; .* strategic merge' --cluster config/talos-json-patch.yaml
stalls 2 'kubeadm-shadowed.yaml:5: snapshot-count: kubeadm passes this flag too' --cluster config/kubeadm-shadowed.yaml

test_case "init keeps what the files say"
ends 0 init folder --cluster k3s-patient.yaml
has 'kubernetes = { endpoints = "local", renew_deadline = 60\*s }' folder/cluster.lua
finish
