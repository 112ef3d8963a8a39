#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# files.sh PROGRAM: --cluster takes an operator's own files, and reads them truthfully.
set -eu
# shellcheck source=tests/servers/cluster/common.sh
. "$(dirname "$0")/common.sh"
python3 "$here/make_pages.py"
printf 'heartbeat-interval: 200\nelection-timeout: 2000\n' >config

# quiet STATUS PATTERN ARGUMENT…: the two scenarios without a fault.
quiet() {
    wanted=$1 text=$2
    shift 2
    gives "$wanted" "$text" run --filter 'no fault' --seeds 1 --jobs 1 --json r.json "$@"
}
pages='--cluster m1.txt --cluster m2.txt --cluster m3.txt'

# shellcheck disable=SC2086 # $pages is several words.
{
    test_case "each member has its own disk and distances"
    quiet 0 '^m1.txt, m2.txt, m3.txt: 3 members' $pages --db r.db --html r.html
    has '20 MiB of data, quota 4 GiB'
    has 'fsync of m1: .*longest 16 ms'
    has 'fsync of m3: .*longest 4.1 s'
    has 'round trips: m1-m2 2 ms, m1-m3 38.4 ms, m2-m3 38.4 ms'
    metric 'latency with the leader at m1' 0.005 0.02
    metric 'latency with the leader at m3' 0.07 0.1

    test_case "a member that stalls loses the leadership for good"
    has '^  needless elections (at most 1 a day): met'
    metric worst_leader 3 3
    has 'metrics show 0.43 leader changes a day\.' r.html
    metric needless_elections_per_day 0.3 0.34
    has 'fsync of m3' r.html
    ends 0 report r.db -o stored.html
    has 'fsync of m3' stored.html

    test_case "pages that are joined, labelled by Prometheus, without ids, or saved by PowerShell"
    cat m1.txt m2.txt m3.txt >joined
    for m in m1 m2 m3; do sed -E "/^#/d; s/^([a-z_]+) /\1{} /; s/\{/{instance=\"$m\",/" $m.txt; done | sort >federated
    grep -v 'server_id\|active_peers\|dead' joined >anonymous
    sed 's/$/\r/' joined | iconv -t UTF-16 >wide
    for file in joined federated anonymous wide; do
        gives 0 'round trips: m1-m2 2 ms, m1-m3 38.4 ms' run --cluster $file --filter 'follower crashes' --seeds 1 --jobs 1
    done

    test_case "a configuration is recognised, and a replay names it once"
    describe 'objectives = { write_gap = 0.5*s }'
    set -- run --cluster config $pages --cluster d.lua --filter 'leader loses' --seeds 1 --jobs 1 --db c.db
    gives 1 '3 members, heartbeat 200 ms, election timeout 2 s' "$@" --json c.json
    line=$(sed -n '/"replay": /{s/.*"faultline replay \(.*\)".*/\1/p;q;}' c.json)
    is "the mentions of the file" 1 "$(echo "$line" | grep -o ' config' | wc -l)"
    eval "gives 1 write_gap replay $line"
    ends 1 "$@" --resume-or-start
    gives 0 '^config: 3 members (assumed), heartbeat 200 ms' run --cluster config --filter 'follower crashes' --seeds 1 --jobs 1

    test_case "a changed page does not resume"
    sed -i 's/2.097152e+07/3e+07/' m2.txt
    ends 2 run --db c.db --resume

    test_case "init describes the same cluster"
    gives 0 'run --cluster new/folder/cluster.lua$' init new/folder $pages --cluster config
    has '"../../m3.txt"' new/folder/cluster.lua
    sed -i 's/-- sites/sites/' new/folder/cluster.lua
    quiet 0 'election timeout 2 s' --cluster new/folder/cluster.lua
    has 'east-north 2 ms, east-west 38.4 ms'
    ends_saying 2 'already exists' init new/folder $pages
}

test_case "a page without peers is a cluster of one"
grep -v 'peer' m1.txt >alone.txt
quiet 0 '^alone.txt: 1 member,' --cluster alone.txt

test_case "a round trip has no handshakes"
describe 'metrics = param("page", "tls-peers.txt"), load = { rate = 6 }'
quiet 0 'round trips: 2.18 ms' --cluster d.lua
metric median_write_latency 0.007 0.012
quiet 0 'round trips: 30.1 ms' --cluster d.lua --param page=round-trips.txt
metric median_write_latency 0.085 0.1

test_case "one slow disk slows writes only while its member leads"
quiet 0 'fsync of m3: 151 ms' --cluster d.lua --param page=one-slow.txt
metric 'latency with the leader at m1' 0.005 0.03
metric 'latency with the leader at m3' 0.3 0.6 # The log's sync, and the two of a commit.

test_case "the page's quota applies"
quiet 0 'quota 8 GiB' --cluster d.lua --param page=large.txt

test_case "the configuration's quota prevails, and the pages' size is no assumption"
echo 'quota-backend-bytes: 5368709120' >quota.yml
quiet 0 'quota 5 GiB' --cluster m1.txt --cluster quota.yml
! grep -q "3 members (assumed\|were assumed" out || fail "the page lists two peers"

test_case "each site of the leader has its latency, unless the leader is kept in one"
quiet 0 'Writes take [34][0-9.]* ms with the leader at away, [0-9]\.[0-9]* ms at home' --cluster two-sites.lua
sed 's/^}/leader = "away" }/' two-sites.lua >d.lua
quiet 0 'the leader stays at away' --cluster d.lua
metric median_write_latency 0.02 0.07

test_case "a description can give members their own disks and distances"
describe 'disk = { sync = { p50 = 2*ms, p99 = 9*ms, p999 = 50*ms, max = 0.5 }, member = { [2] = { sync = 80*ms } } },
    network = { rtt = { within = 1*ms, between = 2*ms, ["m1-m3"] = 30*ms } }'
quiet 0 'fsync of the others: 2 ms (p99 9 ms, longest 500 ms)' --cluster d.lua
metric 'latency with the leader at m2' 0.16 0.32
echo 'scenario "a" { seeds = 1, disk = { sync = 1*ms }, run = function(c)
  c:await_healthy()
  local cli = c:client { endpoints = c[2] }
  expect(cli:put("k", "v"))
  local sent = now()
  expect(cli:put("k", "w") and now() - sent < 70*ms, "the scenario gives every member its disk")

  local tail = { p50 = 2*ms, p99 = 9*ms, p999 = 50*ms, max = 5 }
  expect(math.abs(quantile(tail, 0.999) - 50*ms) < 1*us and quantile(tail, 0.9999) < 0.3 and quantile(tail, 1) == 5)
  local rare = empirical({ 1*ms, 1*ms, 3, 3 }, { 0, 1 - 1e-9, 1 - 1e-9, 1 })
  expect(quantile(rare, 1 - 2e-9) == 1*ms and quantile(rare, 1 - 0.5e-9) == 3)
end }' >own-disk.lua
table 0 '1 held' own-disk.lua

test_case "wrong files"
head -n 4 m1.txt >cut.txt
echo 'Dear team' >letter
ends_saying 2 'cut.txt:4: found part of a histogram' run --cluster cut.txt
ends_saying 2 'letter:1: expected' run --cluster letter
ends_saying 2 'absent.txt: cannot be read' run --cluster absent.txt --cluster d.lua
ends_saying 2 'found this metrics file twice' run --cluster m1.txt --cluster m1.txt
ends_saying 2 'letter:1: expected' run --cluster config --cluster letter
finish
