#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# cases.sh PROGRAM: the timeline, -v and the exports show what became of a write.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"
unset FAULTLINE_BOOT_CACHE # Commands with the same driver and options share a first boot.
export XDG_CACHE_HOME="$work/cache"
[ "$(uname -m)" = x86_64 ] || skip "server binaries need x86-64"
cp "$here"/cases/* .

test_case "the peers' refusal is a row, an event and an arrow"
gives 1 'm2 m3  *then send {"type":"outdated"} to m1' replay restart.lua --server replica.lua --seed 1 -v \
    --export run.mmd --export run.shiviz --perfetto run.json
has 'm2 m3  *receive {"type": "replicate", "key": "color", "value": "blue", "version": 1} from m1'
has 'm1  *acknowledges "blue": synced on m1; no copy found on m2 m3'
has 'm1  *receive data  *receives {"type":"outdated"} from m3'
has 'disk done  *rename.* (/data/new to /data/state)'
has 'm2->>m1: {"type":"outdated"}' run.mmd
has '^m2 {"m1":[0-9]*,"m2":' run.shiviz
is "ends of arrows" 4 "$(grep -c '"ph":"[sf]".*outdated' run.json)"

test_case "a rejected message gives way to the one that the member stored"
sed 's/for peer in sys.argv.1:.:/for peer, version in (sys.argv[1], 0), (sys.argv[1], version):/' replica.py >resender.py
chmod +x resender.py
sed 's/replica.py/resender.py/' replica.lua >resender.lua
sed '/crash()\|restart()/d; s/c\[2\]/c[3]/; s/"red"/"crimson"/' restart.lua >resent.lua
gives 1 'm2  *then sends {"type":"copied"} to m1' run resent.lua --server resender.lua --seed 1 --jobs 1
has 'm2  *receives .*"version": [12]} from m1'
lacks 'outdated\|"version": 0'

test_case "of two simultaneous reads, the stale one is not blamed on the other member"
sed 's/guarantees = .*/guarantees = { "store" },/' replica.lua >copies.lua
gives 1 'members disagree: key "color" has no value on m1' run unequal.lua --server copies.lua --seed 1 --jobs 1
has 'acknowledges "purple"'
lacks 'answers the read without'

test_case "damage has its row, whichever faults begin at its instant or follow it"
sed -i 's/run = function/tags = { "swarm" }, &/' damage.lua # Only a fuzzer's timeline is a selection.
for damage in 'lie:power off' 'wipe:disk wiped' 'remove:loss of files'; do
    gives 1 "m1  *${damage#*:}" run damage.lua --server replica.lua --param "damage=${damage%:*}" --seed 1 --jobs 1
    lacks 'wiped (until\|state" (until'
done

test_case "Maelstrom's messages have their bodies, and a lost one has a row and a cross"
set -- --server maelstrom --server-binary ./node.py --seed 1
gives 1 'm1  *sends {"type": "rumour", .*"epoch": 4711} to m3, but that message does not arrive' replay cut.lua "$@" --export run.mmd
has '"plum" is too common to follow'
is "lost messages" 1 "$(grep -c 'm1-xm3: {"type": "rumour"' run.mmd)"
sed 's/plum/damson plum/' cut.lua >long.lua
gives 1 'm2  *receives "damson plum" in {"type": "rumour"' replay long.lua "$@"

test_case "a missing sync shows as such, once, and without addresses"
"$faultline" init --example server >out
gives 1 'm1  *acknowledges ".*": written but not synced on m1' \
    fuzz --server driver.lua --server-args=--no-sync --seed 2 --fail-fast --jobs 1 --html report.html
has 'm1  *loses /data/[a-z0-9]*, with ".*": the power loss undoes its unsynced name'
has '^warning: a write was acknowledged before any member had synced'
lacks 'without replication\|+0x'
is "reports of the failure" 1 "$(grep -c 'not linearizable' out)"
has 'Missing syncs</h2>' report.html
gives 1 'm1  *name lost  *disk lost the name /data/' replay last -v

cp "$here/copier.py" .
echo 'return { start = "./copier.py tcp synced", put = ":7000 SET {key} {value}", get = ":7000 GET {key}",
  cluster = { members = 1 } }' >copier.lua
# loses PATTERN BODY: the member forgets "k" after BODY, in which `put` writes.
loses() {
    echo "scenario 'lost' { run = function(c) c:await_healthy()
      local function put(key, value) expect(c:client():put(key, value)) end
      $2 put('forget', '1') c:client():get('k') end }" >lost.lua
    gives 1 "$1" run lost.lua --server copier.lua --seed 1 --jobs 1
}

test_case "a truncation is blamed only if it takes the last copy"
loses 'm1  *truncates /data/state, its last copy found of "precious"' "put('k', 'precious')"
loses 'answers the read without "precious", which is in its /data/kept' "put('k', 'precious') put('backup', '1')"
lacks 'last copy'

test_case "a value that another write has is not followed"
loses '"precious" is too common to follow; ' "put('j', 'precious') put('k', 'precious')"
lacks 'syncs "precious"'
loses '"precious" is too common to follow from here on' "put('k', 'precious') put('j', 'semiprecious')"
lacks 'last copy'

test_case "a value of the option data is followed"
sed 's/b"k"/b"faultline-data-00000000"/' copier.py >filled.py
chmod +x filled.py
sed 's/copier.py/filled.py/' copier.lua >filled.lua
echo 'scenario "filled" { data = 128*KiB, run = function(c)
  c:client():put("forget", "1"); c:client():get("faultline-data-00000000") end }' >lost.lua
gives 1 'm1  *truncates /data/state, its last copy found of "[a-p]\{8\}' run lost.lua --server filled.lua --seed 1 --jobs 1

test_case "a hold of messages has its start and its release"
sed 's/always(.*/expect(false)/' old-votes.lua >held.lua
gives 1 '  hold of some MsgVoteResp from m. to m.$' run held.lua --seed 1
has ' votes:undo()$'
sed -i 's/run = function/tags = { "swarm" }, &/' held.lua
gives 1 'world  *hold of some MsgVoteResp from m. to m. (until' run held.lua --seed 1
has 'world  *hold of some MsgVoteResp from m. to m. ends'

test_case "the core's read names the member that answered"
gives 1 'get "color" (serializable) ← ok, "red", .*, from m[123]$' run first.lua --seed 1

test_case "a failure's short report keeps the warning about an unused parameter"
gives 1 '^unused input: --param' run first.lua --seed 1 --param read=quorum
finish
