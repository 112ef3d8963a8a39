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
only_child = child["sim/main.c"] & ~parent["sim/main.c"]
assert only_child >> 8 & 1 and only_child >> 9 & 1
assert parent["sim/main.c"] >> 11 & 1
END

test_case "each set has the tests that reach the most for their time, and those that it must have"
python3 - <<'END' || fail "wrong choice"
from choose import Test, choose
def test(name, seconds, first, count, *labels, conditions=0):
    return Test(name, seconds, (2 ** count - 1) << first, conditions, frozenset(labels))
tests = [test("broad", 10, 0, 900), test("slow twin", 11, 0, 900), test("cheap", 0.5, 0, 1), test("rare", 20, 900, 80),
         test("deciding", 20, 0, 10, conditions=0xff), test("etcd", 9, 0, 10, "always", "unsanitized"),
         test("docs", 9, 0, 0, "always_in_ci"), test("parser", 2, 0, 1, "always_sanitized")]
quick, ci, sanitized = ({test.name for test in chosen} for chosen in choose(tests, {"quick": 35, "ci": 45, "sanitized": 60}))
assert quick == {"broad", "cheap", "etcd"}, quick
assert ci == {"deciding", "docs"}, ci
assert sanitized == {"broad", "rare", "parser"}, sanitized
END

test_case "each test has a cost, and the sums are within their budgets"
python3 - "$build" <<'END' >out 2>&1 || fail "tests/selection/places.csv is wrong"
import sys
from concerned import list_tests
from places import find_errors, read_rows
sys.exit("\n".join(find_errors(read_rows(), list_tests(sys.argv[1]))) or None)
END

test_case "a missing cost, a sum above the budget and a lost place are refused"
python3 - <<'END' || fail "wrong errors"
from pathlib import Path
from concerned import Listed
from places import BUDGETS_S, Row, find_errors, read_rows, write_rows
def errors(row, *labels):
    write_rows({"a": row} if row else {}, "rows.csv")
    return " ".join(find_errors(read_rows("rows.csv"), [Listed("a", (), frozenset(labels))]))
assert "no recorded cost" in errors(None)
for name, budget in BUDGETS_S.items():
    place = name.replace("sanitized", "sampled")
    assert errors(Row(place, name == "sanitized", budget)) == ""
    assert "above their budget" in errors(Row(place, name == "sanitized", budget + 0.1))
assert "asks for ci" in errors(Row("sampled", False, 5), "always_in_ci") and errors(Row("quick", False, 5), "always_in_ci") == ""
assert "sanitizers" in errors(Row("ci", False, 5), "always_sanitized")
for rest in ["quick,no,", "quick,no,0.0", "quick,no", "quick,no,nan", "never,no,1"]:
    Path("rows.csv").write_text(f"test,place,sanitized,cpu_s\na,{rest}\n")
    try:
        raise AssertionError(read_rows("rows.csv"))
    except SystemExit as error:
        assert "rows.csv:2" in str(error)
END

test_case "edit.sh has tests for each source folder within its budget, and unit tests for a checker"
python3 - "$build" <<'END' || fail "wrong tests"
import sys
from concerned import ROOT, list_tests
from edit import BUDGET_S, select_for_source
from places import read_rows
rows = read_rows()
tests = [test for test in list_tests(sys.argv[1]) if test.name in rows]
for folder in {file.parent.relative_to(ROOT) for layer in ("core", "sim", "reports") for file in (ROOT / layer).rglob("*.[cl]*")}:
    chosen, _ = select_for_source(tests, rows, folder)
    assert 0 < sum(rows[test.name].seconds for test in chosen) <= BUDGET_S + 0.001, folder
assert "check_client" in [test.name for test in select_for_source(tests, rows, "sim/check/client")[0]]
END

test_case "the key decides the sample, and every test is drawn by some key"
python3 - <<'END' || fail "wrong sample"
from functools import partial
import sample
draw = partial(sample.draw, budget_s=2)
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
meets tests/ending/recovery/drivers.sh verdicts_recovery

finish
