#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# core.sh PROGRAM: --cluster on the built-in core.
set -eu
# shellcheck source=tests/servers/cluster/common.sh
. "$(dirname "$0")/common.sh"

test_case "sites"
gives 0 '1 held' run sites.lua

test_case "only a site with the quorum misses an objective, however generous that is"
describe 'sites = { ["<a>"] = 2, b = 1 }, objectives = { write_gap = 20*s }'
table 1 '^12 scenarios: 11 held' --db r.db --html r.html --json r.json
has '^site <a> is lost: That takes the quorum'
has '^  writes stop for (at most 20.0 s): missed, with 6[0-9.]* s when site <a> is lost$'
has '^  site <a> is lost  *6[0-9.]* s !  .* 100 %  *[a-z0-9 ]*$'
is "the marked rows" 1 "$(grep -c ' s ! ' out)"
has '^No fault .* 0 %  *2 s$'
has 'site &lt;a&gt; is lost' r.html
eval "gives 1 write_gap replay $(sed -n '/is lost. --cluster/{s/.*"faultline replay \(.*\)".*/\1/p;q;}' r.json)"
ends 1 report r.db -o stored.html
has 'That takes the quorum' stored.html

test_case "a dead machine costs a third of the holders their leases, whatever the TTL, and some controllers their leadership"
describe 'objectives = { controllers_lost_share = 0 }'
gives 1 '^A follower loses power  *0 s  *0  *33 %  .* ! *none$' run --cluster d.lua --filter machine --seeds 5
table 1 'max of controllers_lost_share' clients.lua --filter 'leader loses' --seeds 3

test_case "keepalive pings save the longer leases"
describe 'load = { keepalive = { every = 10*s, timeout = 2*s } }'
table 0 '^A follower loses power .* [123][05] s$' --filter machine

test_case "a changed description does not resume"
describe 'sites = { ["<a>"] = 2, b = 1 }, objectives = { write_gap = 30*s }'
ends 2 run --db r.db --resume

test_case "each objective can be missed"
describe 'objectives = { write_gap = 0.2*s, read_gap = 0.2*s, recovery_time = 0.2*s }'
table 1 '^All 3 objectives are missed' --filter 'leader loses' --json r.json
for name in write_gap read_gap recovery_time; do has "max of $name" r.json; done
describe 'cluster = { members = 1 }, objectives = { write_gap = 1*s, controllers_lost_share = 0 }'
table 1 '^Both objectives are missed' --json r.json
for name in repaired_write_gap controllers_lost_share; do has "max of $name" r.json; done
describe 'cluster = { heartbeat = 10*ms, election = 50*ms }, disk = { sync = { p50 = 5*ms, p99 = 100*ms } },
    objectives = { write_latency = 20*ms, needless_elections = 0 }'
table 1 'max of write_latency' --filter 'no fault'
has 'max of needless_elections'

test_case "an objective that no run checks is named"
describe 'objectives = { write_latency = 1*ms, write_gap = 9*s }'
table 0 '^objectives of --cluster that no run checked: write_latency$' --filter 'leader loses' --html r.html
has 'no run checked: write_latency' r.html
echo 'scenario "idle" { run = function() end }' >idle.lua
table 0 'no run checked: write_gap, write_latency$' idle.lua
describe 'objectives = { write_gap = 9*s }'
table 0 '1 held' --filter 'leader loses'
! grep -q 'no run checked' out || fail "a checked objective is named"

test_case "a scenario of the user"
describe 'cluster = { members = 5, election = 0.5*s }, objectives = { write_gap = param("gap", 9*s) }'
table 0 '1 held' own.lua
table 1 'the objective write_gap of 1 is met' own.lua --param gap=1s
describe 'cluster = { members = 5 }, objectives = { write_latency = 1*ms }'
table 1 'the objective write_latency' own.lua

test_case "a load that fills the store"
describe 'cluster = { quota = 1*MiB }, load = { rate = 10, value = 8*KiB }'
table 1 'last error: no space' --filter 'no fault'

test_case "a replacement takes the time of its snapshot"
describe 'data = 1.1*GiB, disk = { bandwidth = 100*MiB }'
table 0 'The new member served after [12][0-9]\.[0-9] s' --filter replaced

test_case "etcd's settings"
describe ''
printf '%s\n' 'election-timeout: 300' 'max-txn-opts: 5' 'snapshot-count: 1000' \
    'initial-cluster: a=http://a:2380,b=http://b:2380,c=http://c:2380,d=http://d:2380' >etcd.yml
table 2 'etcd would refuse to start' --server-config etcd.yml
echo 'heartbeat-interval: 50' >>etcd.yml
sed -i 's/1000/many/' etcd.yml
table 1 'The bootstrap fails: etcd.yml:3: snapshot-count' --server-config etcd.yml --filter 'leader loses'
has 'does not read max-txn-opts (line 2)'
gives 2 'etcd.yml:3: snapshot-count' run idle.lua --server-config etcd.yml
sed -i 's/many/1000/' etcd.yml # A broken cluster gets no table.
table 0 ', 4 members' --server-config etcd.yml --filter 'leader loses'
has '^The leader loses power  *0\.[2-9] s'
echo 'unsafe-no-fsync: true' >>etcd.yml
table 1 'A setting endangers your cluster' --server-config etcd.yml --filter 'leader loses'
gives 2 'with unsafe-no-fsync, .* A core cannot model that' run idle.lua --server-config etcd.yml

test_case "a /metrics page, also as PowerShell saves it"
describe 'metrics = param("page", "metrics.txt")'
table 0 '1 held' metrics.lua
sed 's/$/\r/' metrics.txt | iconv -t UTF-16 >wide.txt
table 0 '1 held' metrics.lua --param page=wide.txt
python3 "$here/fuzz_metrics.py" "$faultline" || fail "a damaged page"

test_case "the sweep"
describe 'objectives = { write_gap = 2.5*s }'
gives 0 '^  500 ms  *50 ms  *0 a day  *[0-9.]* s$' sweep --cluster d.lua --seeds 2 --jobs 1 -o figures --tables --html s.html
has '^  500 ms  *50 ms ' s.html
has '^  5 s  *500 ms .* s missed'
has 'run --cluster d.lua --server etcd --param heartbeat=[0-9]*ms --param election=[0-9]*ms$'
ends 0 bundle figures -o figures.tar.gz
ends 0 verify figures.tar.gz --cluster d.lua --sample 1/14
describe 'objectives = { write_latency = 1*ms }'
gives 1 '^  1 s .* ms missed' sweep --cluster d.lua --seeds 1 --jobs 1 --filter 100/1000 --db s.db --junit s.xml --html s.html
is "the last line" 'violated: each pair of timeouts missed an objective in some run' "$(tail -n 1 out)"
has '<failure message="each pair of timeouts missed' s.xml
has '<p class="answer"><span class="bad">No timeouts met the objectives' s.html
has ' ms missed' s.html
ends_saying 1 'violated: each pair' report s.db -o s.html
describe 'sites = { a = 2, b = 1 }, objectives = { write_gap = 3*s }'
gives 1 'No timeouts met .* takes the quorum' sweep --cluster d.lua --seeds 1 --jobs 1 --filter 100/1000

head -n 4 metrics.txt >cut.txt
grep -v fsync metrics.txt >no-fsync.txt
while read -r line; do
    test_case "${line% | *}"
    describe "${line% | *}"
    ends_saying 2 "${line#* | }" run --cluster d.lua
    says 'd.lua:2: '
done <"$here/mistakes.txt"

test_case "init's description"
ends 0 init project
gives 0 '1 held' run --cluster project/cluster.lua --seeds 1 --filter east
finish
