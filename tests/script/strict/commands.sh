#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# commands.sh PROGRAM: commands lose no file, leave no stale result, and hide no stuck run.
set -eu
here=$(realpath "$(dirname "$0")")
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"
cp -r "$here/cases/." .

test_case "no option replaces a file of another kind"
cp holds.lua mine.csv
ends 0 run holds.lua --seeds 1 --db r.db
for command in run fuzz sweep replay explain shrink; do
    for option in $("$faultline" "$command" --help | awk '$2 == "FILE" && $3 ~ /^(write|export)$/ { print $1 }'); do
        ends_saying 2 'of another kind' "$command" "$option" mine.csv fails-late.lua
    done
done
ends_saying 2 'of another kind' report r.db -o mine.csv
ends_saying 2 'of another kind' bundle . -o mine.csv
ends_saying 2 'of another kind' check mixed-units.csv --model kv --html mine.csv
cmp holds.lua mine.csv || fail "the file has changed"

test_case "every output replaces its own kind"
for _ in first second; do
    ends 0 run holds.lua --seeds 1 --json r.json --html r.html --junit r.xml --summary r.txt
    ends 0 report r.db -o again.html -o again.json -o again.xml
    ends 0 replay holds.lua --seed 1 --trace t --perfetto p --html h --export e.csv --export e.edn --export e.mmd \
        --export e.ndjson --export e.shiviz --export e.svg
    ends 1 explain fails-late.lua --seed 1 --json x.json --html x.html
    ends 0 check mixed-units.csv --model kv --html c.html
done
ends_saying 2 'of another kind' run holds.lua --json r.html

test_case "a command that fails leaves no passing report"
echo 'scenario "broken' >broken.lua
for mistake in broken.lua absent.lua --sedes; do
    ends 0 run holds.lua --seeds 1 --junit r.xml --json r.json
    ends 2 run holds.lua "$mistake" --junit r.xml --json r.json
    is "the reports" "" "$(cat r.xml r.json)"
done

test_case "a rolling baseline"
ends_saying 1 'r.db' run fails-late.lua --seeds 1 --against r.db --db r.db
ends 0 run holds.lua --seeds 1 --against r.db --db r.db

test_case "a misspelt tag is noticed beside a correct one"
ends_saying 2 'no scenario matches "c"' run tagged.lua --seeds 1 --tag b --tag c -q
ends_saying 2 'no scenario matches "c"' run tagged.lua --seeds 1 --tag c --tag b

test_case "tags add up, and --strict stays with its campaign"
ends_saying 1 '2 scenarios: 1 held' run tagged.lua --seeds 1 --tag a --tag b --strict --db tags.db
CI=true ends_saying 1 '2 scenarios: 1 held' run --db tags.db --resume
has 'replay .* --strict$' said

test_case "merge decides about an empty shard"
ends 0 run holds.lua --seeds 2 --shard 3/4 --db empty.db
ends 3 merge empty.db -o merged.db

test_case "a replay that stops early has not held"
ends_saying 0 'stopped early: ' replay fails-late.lua --seed 1 --until 5s --export early.svg
has '>stopped early<' early.svg

test_case "--time names a stuck run, but not a long one"
sed 's/{ run/{ limit = 9999*hour, run/' stuck-lock.lua >stuck.lua
gives_in_time 3 'still waiting: cli:lock at line 6' run stuck.lua --jobs 1
gives_in_time 3 'still waiting: sleep at line 6' run stuck-loop.lua --jobs 1
gives_in_time 0 'which were discarded' run stuck-loop.lua --jobs 1 --param sleeps=true

test_case "a history's assumptions are stated"
ends_saying 0 'the same unit' check mixed-units.csv --model kv
for error in '"no errors"' '"0x0"' '{"failed":false}'; do
    sed "s/ERROR/$error/" lost-write.jsonl >history.jsonl
    ends_saying 1 'means success' check history.jsonl --model cas-register
done
for error in 2000 '"E2000"' '"error 2000"' '"fine"'; do
    sed "s/ERROR/$error/" lost-write.jsonl >history.jsonl
    ends_saying 0 'means an unknown outcome' check history.jsonl --model cas-register
done
finish
