#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# outputs.sh PROGRAM: no command writes over an input, or loses the results of another campaign.
set -eu
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../helpers.sh"
requires gnuplot

echo 'return 1' | tee helper.lua >late.lua
echo 'scenario "s" { seeds = 1, run = function(c) require "helper" c:await_leader() end }' >held.lua
echo 'scenario "s" { seeds = 1, run = function(c) require("la" .. "te") c:await_leader() end }' >computed.lua
echo 'scenario "s" { run = function(c) c:await_leader() expect(false) end }' >failing.lua
echo 'experiment "e" { seeds = 2, run = function(c) c:await_leader() record("t", now()) end }' >sweep.lua
echo '[0 :invoke :write 1] [0 :ok :write 1]' >history.edn
echo '# Nothing is known.' >known.txt
ends 0 run held.lua --db held.db

# keeps FILE ARGUMENT…: the command is refused, and the file is unchanged.
keeps() {
    file=$1
    shift
    cp "$file" before
    ends_saying 2 'choose another name' "$@"
    cmp -s before "$file" || abort "faultline $*: changed $file"
}

count_runs() { sqlite3 "$1" 'SELECT count(*) FROM run'; }

test_case "every option that writes a file refuses the scenario"
for command in run fuzz sweep replay explain shrink; do
    options=$("$faultline" "$command" --help | awk '$2 == "FILE" && $3 ~ /^(write|store|export)$/ { print $1 }')
    [ -n "$options" ] || fail "$command has no such option"
    ln -sf failing.lua link.csv
    for option in $options; do
        keeps failing.lua "$command" failing.lua "$option" link.csv
    done
done
keeps failing.lua replay failing.lua --seed 1 --copy /etc/hosts=failing.lua

test_case "--disks replaces its own files, and no others"
ends 0 replay held.lua --seed 1 --disks disks
ends 0 replay held.lua --seed 2 --disks disks
for segment in disks/m1/wal/*; do echo 'my notes' >"$segment"; done
keeps "$segment" replay held.lua --seed 1 --disks disks

test_case "the key log of a capture replaces no other file"
echo 'my keys' >run.pcap.keys
keeps run.pcap.keys replay held.lua --seed 1 --pcap run.pcap

test_case "a sweep replaces its own tables and figures, and no others"
sed 's/seeds = 2/&, figure = { kind = "cdf", x = "t" }/' sweep.lua >figure.lua
for ending in csv points.csv origin.json gp pdf; do
    mkdir "with-$ending"
    echo 'my notes' >"with-$ending/e.$ending"
    ends_saying 3 "e.$ending: would replace a file of another kind" sweep figure.lua -o "with-$ending"
    is "the user's file" 'my notes' "$(cat "with-$ending/e.$ending")"
done
for _ in first again; do ends 0 sweep figure.lua -o drawn; done

test_case "a new results file replaces no other file while it is written"
echo 'my notes' >merged.db.new
keeps merged.db.new merge held.db -o merged.db
head -c 8192 /dev/zero >blank.db.new # As a killed command leaves it.
ends 0 merge held.db -o blank.db
rm blank.db*

test_case "every name of a file is that file"
mkdir folder
ln -s ../held.lua folder/symbolic
ln held.lua hard
ln -s . here
for name in ./held.lua "$work/held.lua" folder/../held.lua folder/symbolic hard here/held.lua; do
    keeps held.lua run held.lua "--json=$name"
done

test_case "indirect inputs are inputs"
keeps helper.lua run held.lua --html helper.lua
keeps helper.lua replay held.lua --seed 1 --trace helper.lua
keeps late.lua replay computed.lua --seed 1 --trace late.lua
cp held.lua helper.lua folder
keeps folder/held.lua run folder --junit folder/held.lua
keeps known.txt run held.lua --known known.txt --json known.txt
keeps history.edn check history.edn --model kv --html history.edn
# shellcheck disable=SC2094 # The mistake under test.
keeps history.edn check - --model kv --html history.edn <history.edn

test_case "a module that only a worker reads is kept"
ends_saying 2 'of another kind' run computed.lua --json late.lua
is "late.lua" 'return 1' "$(cat late.lua)"

test_case "results files are inputs"
keeps held.db report held.db -o held.db
keeps held.db report held.db --coverage ./held.db
keeps held.db merge held.db -o ./held.db
keeps held.db merge held.db -o all.db --html held.db
keeps held.db run held.lua --shard 1/1 --costs held.db --db held.db
keeps held.db run held.lua --json held.db
cp held.db all.db.new
keeps all.db.new merge all.db.new -o all.db
rm all.db.new

test_case "two outputs need two names"
ln -s absent dangling
ends_saying 2 'is also written by --json' run held.lua --json absent --html here/dangling
ends_saying 2 'is also written by' run held.lua --db absent --junit ./absent
ends_saying 2 'is also written by' sweep sweep.lua -o figures --json figures/results.db
[ ! -e absent ] || fail "a refused command created its output"
ends 0 run held.lua --json /dev/null --html /dev/null

test_case "a sweep's table does not replace an input"
cp known.txt e.csv
ends_saying 3 'it is an input' sweep sweep.lua --known e.csv --tables -o .
cmp -s known.txt e.csv || fail "e.csv changed"

test_case "a rerun replaces its own results"
for _ in first second; do
    ends 0 sweep sweep.lua --db e.db --json e.json
    ends 0 merge held.db e.db -o all.db
done
is "kept files" "" "$(find . -name '*.earlier-*')"

test_case "another campaign's results are kept beside the new ones"
cp all.db merged
ends_saying 0 'kept as all.db.earlier-1' sweep sweep.lua --db all.db
cmp -s merged all.db.earlier-1 || fail "the kept file differs"
ends_saying 0 'kept as all.db.earlier-2' merge held.db -o all.db
is "runs" "3 2 1" "$(count_runs all.db.earlier-1) $(count_runs all.db.earlier-2) $(count_runs all.db)"

test_case "a merge with more parts supersedes one with fewer"
ends 0 merge held.db e.db -o all.db
[ ! -e all.db.earlier-3 ] || fail "kept a file whose runs are all in the new one"

test_case "an edited script is another campaign"
echo 'return 2' >helper.lua
ends_saying 0 'kept as held.db.earlier-1' run held.lua --db held.db

test_case "an unfinished campaign's results are kept too"
cp e.db held.db.new
ends_saying 0 'unfinished campaign as held.db.earlier-2' run held.lua --db held.db
is "runs" 2 "$(count_runs held.db.earlier-2)"
finish
