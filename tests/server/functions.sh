#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# functions.sh PROGRAM C++-COMPILER: coverage and injection points in unmodified Go and C++ programs, and in etcd.
set -eu
command -v go >/dev/null || { echo "skipped: needs go" && exit 77; }
# shellcheck source=tests/server/common.sh
. "$(dirname "$0")/common.sh"
cp "$here"/functions/server.* "$here/drivers/memory_driver.lua" .
go_build -ldflags=-s -o go-stripped server.go
"$2" -O2 -g -o dwarf "$work/server.cpp"
objcopy --strip-debug dwarf table
objcopy --strip-all dwarf stripped
echo "local d = require 'memory_driver'; d.programs = { './dwarf' }; d.start = function() return { 'dwarf' } end
return d" >d.lua
# on BINARY STATUS PATTERN ARGUMENT…
on() {
    binary=$1
    shift
    gives "$@" --server d.lua --server-binary "./$binary"
}
lacks() { ! grep -q -- "$1" "$2" || fail "expected no \"$1\" in $2"; }

# Coverage.
write_case 'sleep(1)'
on go-stripped 0 'coverage: 4 of 5 functions' run case.lua --coverage go.info --json go.json --html go.html
for name in main.main 'main.(\*counter).step' 'main.(\*counter).inlined'; do has "^FNDA:1,$name$" go.info; done
has '^FN:23,main.never$' go.info
has '^FNDA:0,main.never$' go.info
has '"main.never"' go.json
has 'Never reached:<br/><code>never</code></details>' go.html
on dwarf 0 'coverage: 3 of 4 functions' run case.lua --coverage dwarf.info
has '^FNDA:1,store::inlined$' dwarf.info
has '^FNDA:0,store::never$' dwarf.info
if command -v genhtml >/dev/null; then
    genhtml -o pages go.info dwarf.info >out 2>&1 || fail genhtml
    has 'functions.*7 of 9'
fi
on table 0 'no debug information' run case.lua --coverage table.info
has '^FNDA:1,store::step$' table.info
on stripped 2 'has no symbols' run case.lua --coverage none.info
on dwarf 2 'missing/x.info' run case.lua --coverage missing/x.info
gives 2 'without --server' run case.lua --coverage none.info

# Injection points.
for binary in go-stripped dwarf; do
    write_case 'local calls = 0
        at("before:func step", { nth = 3 }, function(m, event) calls = calls + 1; note(event.func); m:power_off() end)
        sleep(2); expect(calls == 1 and not c[1].alive)'
    on "$binary" 0 'note .*[.:]step$' replay case.lua --seed 1 -v
    [ "$(sed '/note .*step$/q' out | grep -c 'log  *t.ck$')" -le 4 ] || fail "the point came late"
    [ "$(sed '1,/power/d; /starts/q' out | grep -c 'log  *t.ck$')" = 0 ] || fail "the function ran after the fault"
    write_case 'local calls = 0; sleep(0.05); at("before:func step", function() calls = calls + 1 end); sleep(1); note(calls .. " calls")'
    [ "$binary" = dwarf ] && calls=10 || calls=20
    on "$binary" 0 "note .* $calls calls" replay case.lua --seed 1 -v
    on "$binary" 0 'coverage: [34] of' run case.lua --coverage both.info
    write_case 'at("before:func inlined", function() end)'
    on "$binary" 2 'is inlined.*such as .*step' run case.lua
    write_case 'at("before:func stpe", function() end)'
    on "$binary" 2 'did you mean .*step' run case.lua
    on "$binary" 0 '^before:func .*never$' list --points NEVER
done
# Go 1.27 moved the inlining trees, and a later version may hide them.
go_build -o go-full server.go
python3 "$here/functions/move_trees.py" go-full go-moved 43
python3 "$here/functions/move_trees.py" go-full go-unknown 0
chmod +x go-moved go-unknown
write_case 'at("before:func inlined", function() end)'
on go-moved 2 'is inlined.*such as .*step' run case.lua
write_case 'at("before:func step", function() end)'
on go-unknown 2 'cannot read which functions this Go program has inlined' run case.lua
write_case 'sleep(1)'
# Its runtime fails too, in a way that depends on the version of Go.
status=0
"$faultline" run case.lua --coverage unknown.info --server d.lua --server-binary ./go-unknown >out 2>&1 || status=$?
[ "$status" = 1 ] || [ "$status" = 2 ] || fail "a damaged Go program: status $status, expected 1 or 2"
has 'inlined functions cannot be read'
write_case 'sleep(0.05); at("before:func step", { nth = 1, hold = 1*s }, function() note("entered") end); sleep(2)'
on go-stripped 0 'held for 1000 ms before main' replay case.lua --seed 1 -v
# For that second, only the other goroutine prints.
sed '1,/entered/d' out | grep -o 'log  *t.ck$' | uniq -c | head -n 1 | grep -q '^ *\(9\|10\|11\) ' || fail "the hold"
[ "$(grep -c 'note .*entered' out)" = 1 ] || fail "a held call counted again"
on dwarf 2 'needs a Go function' run case.lua
on stripped 2 'no symbols' run case.lua
gives 3 'does not offer' run case.lua
write_case 'at("after:func step", function() end)'
on dwarf 2 'expected before:func' run case.lua

# etcd: coverage changes no digest, and shards add up.
write_case 'local cli = c:client(); cli:put("k", "v")'
on_etcd 0 '1 held' run case.lua --db plain.db
on_etcd 0 coverage run case.lua --db put.db --coverage put.info
for db in plain put; do sqlite3 $db.db 'SELECT digest FROM run'; done | uniq | wc -l | grep -qx 1 || fail "another digest"
has '^FNDA:1,.*wal.(\*WAL).Save$' put.info
has '^FNDA:0,.*backend.(\*backend).defrag$' put.info
lacks 'autogenerated\|FNDA:.,runtime\.\|·dwrap·\|\.deferwrap[0-9]*$' put.info
echo 'scenario "defrag" { seeds = 1, cluster = { members = 1 }, run = function(c) c:await_healthy(); c[1]:defrag() end }' >defrag.lua
on_etcd 0 coverage run defrag.lua --db defrag.db --coverage defrag.info
gives 0 '% .* of .*/wal$' merge put.db defrag.db -o all.db --coverage all.info
grep -h '^FNDA:1' put.info defrag.info | sort -u >union
grep '^FNDA:1' all.info | sort -u | cmp -s - union || fail "the merged coverage is not the union"
has '^FNDA:1,.*backend.(\*backend).defrag$' all.info
gives 2 'have none' report plain.db --coverage none.info
if [ "${FAULTLINE_DEEP:-}" = 1 ]; then
    write_case 'local cli = c:client { timeout = 200*ms }; sleep(3)
        at("before:func (*WAL).Save", { nth = 1, hold = 2*s }, function() end)
        expect(cli:put("k", "v") or now() < 3)'
    on_etcd 1 'actions' shrink case.lua --seed 1 -o small.lua --jobs 1
    has 'before:func.*hold = 2' small.lua
    on_etcd 1 '^expect' replay small.lua --seed 1
fi
write_case 'at("before:func Save", function() end)'
on_etcd 2 'functions for .Save., expected one' run case.lua

# Damaged tables must not crash the reader. The program headers stay whole, so that it gets to read them.
python3 - "$faultline" <<'END' >out 2>&1 || fail "a damaged binary"
import os, random, subprocess, sys
generator = random.Random(1)
for name in ["go-stripped", "dwarf"] * (100 if os.environ.get("FAULTLINE_DEEP") == "1" else 4):
    content = bytearray(open(name, "rb").read())
    for _ in range(len(content) // 300):
        content[generator.randrange(4096, len(content) - 3000)] = generator.choice([0, 255, generator.randrange(256)])
    open("table", "wb").write(content)
    subprocess.run([sys.argv[1], "list", "--points", "--server", "d.lua", "--server-binary", "./table"], check=True,
                   stdout=subprocess.DEVNULL)
END
finish
