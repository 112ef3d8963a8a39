#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# reuse.sh PROGRAM COMPILER: whatever has changed, a sweep into a used folder gives the tables of one into a new folder.
set -eu
# shellcheck source=tests/script/experiment/common.sh
. "$(dirname "$0")/common.sh"
sed -i 's/{ 3, 5 }/{ 3 }/; s/seeds = 4/seeds = 2/' failover.lua

# follows EDIT REASON ARGUMENT…: the edit must change the tables, or the case would show nothing.
follows() {
    edit=$1 reason=$2
    shift 2
    rm -rf used new
    sweeps 0 held "$@" -o used
    eval "$edit"
    sweeps 0 "reused 0 runs: $reason" "$@" -o used
    sweeps 0 held "$@" -o new
    is "the tables" "$(cat new/*.csv)" "$(cat used/*.csv)"
    [ "$(cat used/earlier/1/*.csv)" != "$(cat new/*.csv)" ] || fail "the edit changed nothing"
}

test_case "the built-in core's runs are reused, and counted"
sweeps 0 held failover.lua -o own
lacks reused
sweeps 0 'reused 2 runs from own/results.db' failover.lua -o own --seeds 3

test_case "a module whose name a run computes"
echo 'return 1' >v1.lua
echo 'experiment "e" { seeds = 1, grid = { v = { "v1" } }, run = function(_, p) record("x", require(p.v)) end }' >computed.lua
follows 'echo "return 2" >v1.lua' 'v1.lua has changed' computed.lua

test_case "shards of an external core are only drawn, and --resume reuses its runs"
for shard in 1 2; do on_adapter 0 held failover.lua --shard $shard/2 --db $shard.db; done
mkdir merged
"$faultline" merge 1.db 2.db -o merged/results.db
on_adapter 0 'reused 2 runs' failover.lua -o merged
on_adapter 0 'reused 0 runs' failover.lua -o merged --seeds 3
sweeps 0 'reused 3 runs' -o merged --resume

test_case "a module that the adapter imports, and of which Python reads only the bytecode"
ls __pycache__/raft.*.pyc >/dev/null
follows slow_elections 'raft.py has changed' failover.lua --core "$adapter"
has 'failover_time: 3\.'
sweeps 2 'have read raft.py, which has changed' -o merged --resume
on_adapter 0 held failover.lua --shard 2/2 --db 2.db
[ -e 2.db.earlier-1 ] || fail "the runs of the old version were deleted"
gives 2 'different versions of raft.py' merge 1.db 2.db -o mixed.db

test_case "a module in another folder, whatever that is called, and a link to it"
mkdir -p .hidden/one .hidden/two .hidden/experiments
cp failover.lua .hidden/experiments
for version in one two; do
    cp raft.py .hidden/$version
    printf 'import runpy\nrunpy.run_path(__file__.replace("start", "raft"), run_name="__main__")\n' >.hidden/$version/start.py
done
echo '# Another version.' >>.hidden/two/raft.py
ln -s one .hidden/current
top=$PWD
cd .hidden/experiments
set -- sweep failover.lua --core 'exec:python3 ../current/start.py' --tables --jobs 1 --seeds 1 -o first
gives 0 held "$@"
gives 0 '/.hidden/one/raft.py$' bundle first
ln -sfn two ../current
gives 2 'current/raft.py, which has changed' "$@" --resume
ln -sfn one ../current
gives 0 'reused 1 run' "$@" --resume
echo '# A change.' >>../one/raft.py
gives 2 'one/raft.py, which has changed' "$@" --resume
cd "$top"

test_case "the adapter's environment"
sed -i 's/3 \* self.election/int(__import__("os").environ.get("FACTOR", 1)) * self.election/' raft.py
follows 'export FACTOR=2' '.*only --resume' failover.lua --core "$adapter"

test_case "a library of a shared object"
echo 'int version = 1;' >version.c
"$compiler" -fPIC -shared -o libversion.so version.c
build_core -Wl,--no-as-needed ./libversion.so
sweeps 0 held failover.lua --core ./core.so -o object
"$compiler" -fPIC -shared -o libversion.so -Dversion=other version.c
sweeps 2 'libversion.so, which has changed' -o object --resume

test_case "one experiment on two builds of the built-in core does not merge"
sweeps 0 held failover.lua --seeds 4..5 --db more.db
"$faultline" merge own/results.db more.db -o both.db
sqlite3 more.db "UPDATE part SET program = 'other'; UPDATE origin SET text = json_set(text, '$.tree', 'changed')"
gives 2 'different builds of faultline' merge own/results.db more.db -o mixed.db

test_case "a file that the adapter writes is no input"
sed -i 's/^        self.effects = \[\]$/&; open("starts", "a").write("x"); open("starts").read()/' raft.py
on_adapter 0 held failover.lua -o logged

test_case "an edit during the sweep stops it"
mkfifo gate
echo 1 >setting
sed -i 's/open("starts").read()/open("setting").read(); len(open("starts").read()) == 5 and open("gate").read()/' raft.py
rm starts
timeout 600 sh -c 'exec 3>gate; echo 22 >setting' &
on_adapter 3 'setting changed during the sweep' failover.lua -o edited
lacks failover_time
wait

test_case "a data file that a program reads from a mount"
[ "$(uname -m)" = x86_64 ] || finish
# shellcheck disable=SC2016
echo 'experiment "e" { seeds = 1, run = function(c)
  c:app { "sh", "-c", "read n </project/setting; echo $n; sleep 99" }:on("%d+", function(_, n) record("n", tonumber(n)) end)
  sleep(1)
end }' >program.lua
set -- program.lua --program sh --program sleep --mount /project=.
follows 'echo 3 >setting' 'setting has changed' "$@"
sweeps 0 'reused 1 run ' "$@" -o used
finish
