#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# help_names.sh PROGRAM: `help` finds every function by its name.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd -P)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
requires python3
ln -s "$root/scenarios" .

test_case "an exact name comes first, with or without its receiver"
python3 - "$faultline" <<'END' >out || fail "another function comes first"
import os, re, subprocess, sys
def help_text(*words):
    return subprocess.run([sys.argv[1], "help", *words], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True).stdout
def first_function(topic):
    return re.match(r"functions:\n  ([\w:.]+)", help_text(topic))[1]
written = set(re.findall(r"^  ([a-z][\w:.]*)", help_text("api").partition("\noptions of")[0], re.M))
assert len(written) > 200
stride = 1 if os.environ.get("FAULTLINE_DEEP") == "1" else 10
for name in sorted(written)[::stride]:
    assert first_function(name) == name, name
for name in sorted({re.split("[:.]", name)[-1] for name in written} - written)[::stride]:
    assert re.split("[:.]", first_function(name))[-1] == name, name
END

test_case "the names of other tools find the functions"
gives 0 '^  m:stop' help sigterm
gives 0 '^  c:partition' help iptables

test_case "each name of a fault, as the line 'not tried' has it, is explained"
sed -n 's/^FAULT([A-Z_]*, "\([a-z_]*\)".*/\1/p' "$root/sim/world/faults/faults.def" >names
while read -r name; do
    "$faultline" help "$name" >out 2>&1 </dev/null || fail "help does not know $name"
    ! grep -A2 '^fault:' out | grep -F '](' || fail "the text of $name has a Markdown link"
done <names
gives 0 '^  port_cut, which a scenario injects with c:cut(a, b, {port=})$' help port_cut

test_case "each checker and each term of the glossary is defined"
"$faultline" list --checks | cut -d' ' -f1 >names
is "the first checker" election "$(head -1 names)"
while read -r name; do
    gives 0 '^checker:$' help "$name" </dev/null
done <names
sed -n 's/^| \([^|]*\) | .*/\1/p' "$root/scenarios/manual/reference/glossary.md" | sed 1d >names
has '^digest$' names
[ "$(wc -l <names)" -le 20 ] || fail "the glossary has over 20 terms"

test_case "so are the rarer words that the console prints"
printf '%s\n' audit black-box catalogue checkpoint crash 'crash run' cut denied exercised 'final reads' 'final write' incarnation \
    'injection point' mutant note operator revision service step swarm tool 'true time' 'unknown outcome' 'unobserved client' \
    witness world >>names
while read -r name; do
    "$faultline" help "$name" >out 2>&1 </dev/null || fail "help does not know $name"
    # A pipe gets only the path of a page with that name.
    ! grep -q '\.md$' out || python3 "$root/tests/script/bindings/terminal.py" 80 "$faultline" help "$name" >out </dev/null
    grep -q '^term:$\|^fault:$\|^usage:' out || fail "help does not define $name"
    [ "$(grep -c '^term:$' out)" -le 1 ] || fail "$name has two definitions"
done <names
gives 0 '^      A run of .--exhaust. or .fuzz. with a crash' help crash run
gives 0 '^  exemption$' help exemptions
gives 0 '^sections of the manual' help term
lacks '^term:'

test_case "what only fuzzers use is found by its name, but is in no list or completion"
gives 0 '^  c:turn(' help turn
gives 0 '^  fault_kinds()' help fault_kinds
for topic in api lua bash; do
    gives 0 'await_leader' help $topic
    lacks 'fault_kinds\|kill_commands\|may_lack_tests\|--fault-table'
done

test_case "a function's name that is also a page's leaves the path alone on standard output"
is "the page" "$root/scenarios/manual/reference/client.md" "$(realpath "$("$faultline" help client 2>/dev/null)")"
finish
