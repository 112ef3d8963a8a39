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
sed -n '/^## Glossary/,$s/^| \([^|]*\) | .*/\1/p' "$root/scenarios/manual/concepts.md" | sed '1d; s/, /\n/' >names
has '^final write$' names
while read -r name; do
    "$faultline" help "$name" >out 2>&1 </dev/null || fail "help does not know $name"
    grep -q '^term:$\|^usage:' out || fail "help does not define $name"
done <names
gives 0 '^      A run with a crash, or another fault of .--exhaust., at one step' help crash run
gives 0 '^  exemption$' help exemptions
gives 0 '^sections of the manual' help term
lacks '^term:'

test_case "a function's name that is also a page's leaves the path alone on standard output"
is "the page" "$root/scenarios/manual/client.md" "$(realpath "$("$faultline" help client 2>/dev/null)")"
finish
