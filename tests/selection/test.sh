#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test.sh BUILD: the measurement finds the lines that a program reaches, and the choice of tests follows from it.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
if [ "$(uname -m)" != x86_64 ]; then
    echo "skipped: the recorder needs x86-64"
    exit 77
fi
build=$(realpath "$1")
# shellcheck source=tests/helpers.sh
. "$here/../helpers.sh"
export PYTHONPATH="$here" PYTHONDONTWRITEBYTECODE=1

test_case "the lines of a forked process that is killed count, and those of another branch do not"
mkdir sim tests child parent
cat >sim/main.c <<'END'
#include <signal.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>
int main(int count, char **words)
{
    if (count > 1 && fork() == 0) {
        puts(words[1]);
        raise(SIGKILL);
    }
    return wait(NULL) == 0;
}
END
gcc -c "$here/recorder.c"
gcc -O1 -g1 -fsanitize-coverage=trace-pc "-ffile-prefix-map=$work/=" "$work/sim/main.c" recorder.o -o faultline
FAULTLINE_BLOCKS=child ./faultline fork
FAULTLINE_BLOCKS=parent ./faultline
python3 - <<'END' || fail "wrong lines"
from reached import Lines
lines = Lines(".")
child, parent = lines.reached("child"), lines.reached("parent")
assert {line for (_, line), number in lines.numbers.items() if (child & ~parent) >> number & 1} >= {8, 9}
assert parent >> lines.numbers["sim/main.c", 11] & 1
END

test_case "each set has the tests that reach the most for their time, and those that it must have"
python3 - <<'END' || fail "wrong choice"
from choose import Test, choose
def test(name, seconds, first, count, *labels):
    return Test(name, seconds, (2 ** count - 1) << first, frozenset(labels))
tests = [test("broad", 10, 0, 900), test("slow twin", 90, 0, 900), test("cheap", 0.5, 0, 1), test("rare", 20, 900, 80),
         test("feature", 5, 0, 10, "sim/image"), test("etcd", 9, 0, 10, "always", "unsanitized"), test("docs", 9, 0, 0, "always_in_ci")]
quick, ci, sanitized = ({test.name for test in chosen} for chosen in choose(tests, 1000))
assert quick == {"broad", "cheap", "feature", "etcd"}, quick
assert ci == quick | {"rare", "docs"}, ci
assert sanitized == {"broad", "cheap", "rare"}, sanitized
END

test_case "each row of places.csv is a test"
ctest --test-dir "$build" -N | sed -n 's/^ *Test *#[0-9]*: //p' >names
sed '1d; s/,.*//' "$here/places.csv" | grep -vxFf names >out && fail "these tests are gone; remove their rows"

test_case "the key decides the sample, and every test is drawn by some key"
python3 - <<'END' || fail "wrong sample"
from sample import draw
costs = {f"t{number}": 1.0 for number in range(24)}
samples = [draw(costs, {}, str(key)) for key in range(80)]
assert samples[0] == draw(costs, {}, "0")
assert all(len(sample) == 2 for sample in samples)
assert set().union(*samples) == set(costs)

# The tests of a change come first, the nearest ones before the others, and the budget stays.
assert all(draw(costs, {"t7": 0}, str(key))[0] == "t7" for key in range(40))
assert draw(costs, {"t1": 1, "t2": 0, "t3": 2}, "0") == ["t2", "t1"]
assert draw(costs | {"slow": 50.0}, {"slow": 0}, "0") == ["slow"]
END

test_case "a change meets its own tests, in CI's sample or in the README's command"
# meets FILE TEST
meets() {
    [ -e "$here/../../$1" ] || abort "$1 is gone, so only chance would draw $2"
    for key in 1 2; do
        echo "$1" | python3 "$here/sample.py" "$build" $key >out
        grep -q "^$2,quick," "$here/places.csv" || has "[(|]$2[|)]"
    done
}
meets scenarios/servers/claims/stalls.lua cluster_stalls
meets sim/script/syntax/parser.c script_syntax_fuzz
meets tests/verdicts/recovery/drivers.sh verdicts_recovery

test_case "a drawn mutant lacks one operand, and the key decides the sample"
PYTHONPATH=$here/../mutants python3 - "$here/../.." <<'END' || fail "wrong mutants"
import sys
from draw import draw, removals
def removed(text, language):
    return [text[start:end] for start, end in removals(text, language)]
assert removed('if (p && p->n > f(1, "&&") && !q) { assert(a || b); } /* a && b */\n', ".c") == ['&& p->n > f(1, "&&")', "&& !q"]
assert removed("local is_on = a == 1 or not f(b)\ng() -- a and b\n", ".lua") == ["a == 1 or", "or not f(b)"]
first, again, other = (draw(sys.argv[1], key, 9, {"audit": ["sim/script/audit"]}) for key in "112")
assert first == again != other and len(set(first)) == 9
END

test_case "CI always runs the tests of verdicts and gates"
python3 "$here/sample.py" "$build" 1 </dev/null >out
sed -n 's/^\(verdicts_[a-z_]*\|gates_[a-z]*\),\(ci\|sampled\),.*/\1/p' "$here/places.csv" >required
has verdicts_plants required
while read -r name; do has "[(|]${name}[|)]"; done <required
finish
