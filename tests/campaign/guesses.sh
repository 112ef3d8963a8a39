#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# guesses.sh PROGRAM: a wrong first guess names the right command, and the help starts small.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"

test_case "a file about a cluster"
echo 'return { cluster = { members = 3 } }' >slow.lua
echo 'heartbeat-interval: 100' >etcd.yml
cp "$root/scenarios/examples/metrics/m1.txt" .
for file in slow.lua etcd.yml m1.txt; do ends_saying 2 "faultline run --cluster $file" run "$file"; done
printf 'services:\n  a: {image: x}\n' >compose.yaml
ends_saying 2 --deployment run --cluster compose.yaml

test_case "a program"
printf 'def main():\n    return 0\n' >raft.py
printf '#!/bin/sh\n' >'my raft'
ends_saying 2 "faultline fuzz --core 'exec:python3 raft.py'" fuzz raft.py
says --program
ends_saying 2 "faultline fuzz --core 'exec:python3 raft.py'" fuzz --core 'python3 raft.py'
ends_saying 2 "faultline fuzz --core 'exec:python3 raft.py'" fuzz --core raft.py
ends_saying 2 "faultline fuzz --core exec:/bin/true" run /bin/true

test_case "a driver"
cp "$root/sim/cmd/new/server/driver.lua" .
ends_saying 2 "faultline fuzz --server ./driver.lua" run driver.lua

test_case "a broken scenario or a missing file gets no such advice"
printf 'scenario "x" { cluster = {},\nrun = function() return }\n' >broken.lua
for file in broken.lua missing.py; do
    ends 2 run "$file"
    is "lines" 1 "$(wc -l <said)"
done

test_case "no path"
ends_saying 2 "run --brief --server etcd" run --server etcd
ends 0 init
ends_saying 2 "faultline run ./scenarios" run
says "faultline run --cluster cluster.lua"

test_case "percentiles"
echo 'return { disk = { sync = { p99 = 25*ms } } }' >d.lua
ends_saying 2 "found no p50" run --cluster d.lua
echo 'return { disk = { sync = { p50 = 4, p99 = 25 } } }' >d.lua
ends_saying 2 "did you mean 4*ms?" run --cluster d.lua
echo 'return { disk = { sync = { p50 = 4*ms, p99 = 25 } } }' >d.lua
ends_saying 2 "did you mean 25*ms?" run --cluster d.lua

test_case "-h has about twelve options"
for command in run fuzz test sweep replay explain shrink debug list server; do
    gives 0 "^faultline $command --help lists all" "$command" -h
    count=$(grep -c '^  -' out)
    if [ "$count" -lt 5 ] || [ "$count" -gt 12 ]; then fail "$command -h has $count options"; fi
done
gives 0 '^run injects only' run -h
for option in --cluster --server --html; do has "^  $option "; done
gives 0 '^  --no-checkpoints' run --help

test_case "the help opens with the three uses, and finds the manual"
ends 0 help
is "their pages" 'first-scenario ci experiments' "$(head -n 12 said | sed -n 's/.*(faultline help \(.*\))$/\1/p' | paste -s -d ' ')"
sed -n 's/^    faultline //p' said | head -n 5 >commands
mkdir uses
while read -r command; do
    case $command in sweep*) command="$command --seeds 2 --tables" ;; esac
    # shellcheck disable=SC2086 # A command has several words.
    (cd uses && ln -sfn "$root/scenarios/research" research && "$faultline" $command >../out 2>&1) || fail "$command has failed"
done <commands
has 'Your first scenario' "$("$faultline" help manual)"
has '^# Your first scenario' "$("$faultline" help first-scenario)"
has '^# Limits' "$("$faultline" help reference/limits)"
ends 2 help ../README

test_case "one --cluster takes the pages that the shell expands, in their order"
cp "$root"/scenarios/examples/metrics/m?.txt .
echo 'return { objectives = {} }' >any.lua
ends_saying 0 'm1.txt, m2.txt, m3.txt: 3 members' run --cluster m?.txt --filter 'no fault' --seeds 1 --jobs 1 \
    --cluster any.lua
ends 0 init --cluster m3.txt m1.txt pages --cluster=m2.txt
has 'm3.txt.*m1.txt.*m2.txt' pages/cluster.lua
for command in sweep fuzz; do ends_saying 2 'm2.txt: found this metrics file twice' $command --cluster m?.txt m2.txt; done

test_case "an error names the option that was given"
echo 'Client sent an HTTP request to an HTTPS server.' >tls.txt
ends_saying 2 'run: --cluster: tls.txt' run --cluster m1.txt --cluster tls.txt
ends_saying 2 'init: --cluster: tls.txt' init --cluster tls.txt other
ends_saying 2 'run: --server-config: tls.txt' run --cluster m1.txt --server-config tls.txt
mkdir empty
(cd empty && ends_saying 2 'faultline init' run --cluster cluster.lua)
finish
