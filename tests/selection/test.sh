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
{ echo fixed,ci,no && echo first,quick,no && seq -f 't%g,sampled,no' 16; } >places.csv
for key in $(seq 40); do sh "$here/sample.sh" places.csv "$key"; done >samples
is "a repeated sample" "$(head -n 1 samples)" "$(sh "$here/sample.sh" places.csv 1)"
is "the samples of the fixed test and two others" 40 "$(grep -c '^^(fixed|t[0-9]*|t[0-9]*)\$$' samples)"
is "the tests that were drawn" 16 "$(grep -o 't[0-9][0-9]*' samples | sort -u | wc -l)"
finish
