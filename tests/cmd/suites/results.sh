#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# results.sh PROGRAM: status 1 means that a test failed, and status 0 that tests ran and passed.
# shellcheck disable=SC2016
set -eu
# shellcheck source=tests/cmd/suites/common.sh
. "$(dirname "$0")/common.sh"
once() { once_status=$1 once_pattern=$2 && shift 2 && gives "$once_status" "$once_pattern" test --seeds 1 "$@"; }
python() { once_status=$1 once_pattern=$2 && once "$1" "$2" -- /usr/bin/python3 -c "import os, resource; os.chdir('/tmp'); $3"; }

test_case "a child may crash, but the test may not"
once 0 '^the rest has run' -- sh -c 'sh -c "kill -ABRT \$\$"; echo the rest has run'
has 'it belongs to a test, whose own exit status decides'
once 1 '^It ends with signal 6 (Aborted)' -- sh -c 'kill -ABRT $$'
once 1 '^It ends with exit status 2\.$' -- sh -c 'exit 2'

test_case "a skipped test keeps its status"
gives 77 '^sh skips itself' test --seeds 3 -- sh -c 'exit 77'
once 1 '^TestA fails' -- sh -c 'echo "--- FAIL: TestA (0.00s)"; exit 77'

test_case "if no test ran, the result is not judged"
for line in 'testing: warning: no tests to run\nPASS' '[  PASSED  ] 0 tests.' 'Ran 0 tests in 0.000s' \
    'test result: ok. 0 passed; 0 failed; 0 ignored; 0 measured; 3 filtered out'; do
    once 3 'is not judged: no test ran' -- printf '%b\n' "$line"
done
once 3 'is not judged: no test ran' -- sh -c 'echo "===== 2 deselected in 0.01s ====="; exit 5'
for line in '--- SKIP: TestA (0.00s)\nPASS' '===== 2 skipped in 0.01s =====' \
    'test result: ok. 0 passed; 0 failed; 2 ignored; 0 measured; 0 filtered out'; do
    once 3 'they may lack a variable' -- printf '%b\n' "$line"
done
once 0 'passes in' -- printf '%b\n' '--- SKIP: TestA (0.00s)\n--- PASS: TestB (0.00s)\nPASS'
once 0 'passes in' -- printf '%s\n' '3 entries skipped in 2 segments' 'compaction skipped in 0.50s' '3 skipped in old segments'
once 0 'passes in' -- echo '===== 1 xpassed, 2 skipped in 0.01s ====='
once 0 'passes in' -- echo '===== 1 passed, 2 deselected in 0.01s ====='
once 0 'passes in' -- printf 'PASS\ntesting: warning: no tests to run\nPASS\n'
has '^It got only the usual variables; --env NAME'

test_case "each failed test is a finding, and a known one hides no other"
echo 'echo "--- FAIL: TestOld (0.00s)"; echo "--- FAIL: TestNew (0.00s)"; echo FAIL; exit 1' >two.sh
gives 1 '^TestOld fails in 3 of 3' test --seeds 3 --junit ../two.xml -- sh two.sh
has '^TestNew fails in 3 of 3'
is "the copies of the output" 1 "$(grep -c -- '--- FAIL: TestOld' out)"
has 'TestNew failed (3 runs' ../two.xml
known='assertion: N exited unexpectedly: exit status N after:'
echo "$known TestOld failed" >../known.txt
gives 1 '^TestNew fails in 3 of 3' test --seeds 3 --known ../known.txt -- sh two.sh
has '^A known failure in 3 of 3 .*TestOld'
once 1 '^sh fails in 1 of 1' --known ../known.txt -- sh -c \
    'echo "--- FAIL: TestOld (0.00s)"; printf "fatal error: all goroutines are asleep - deadlock!\n\ngoroutine 1 [select]:\n" >&2; exit 2'
echo "$known TestNew failed" >>../known.txt
gives 0 '^A known failure in 3 of 3 .*TestNew' test --seeds 3 --known ../known.txt -- sh two.sh

test_case "subtests, parameters and errors of fixtures are findings too"
printf '%s\n' "$known TestT/old failed" "$known t.py::p[a old] failed" "$known A.Old failed" >../known.txt
fails() { once "$1" "$2" --known ../known.txt -- sh -c "printf '%b\\n' '$3'; ${4:-exit 1}"; }
go='--- FAIL: TestT (0.00s)\n    --- FAIL: TestT/old (0.00s)'
fails 0 '^A known failure' "$go\\nFAIL"
fails 1 '^TestT/new fails' "$go\\n    --- FAIL: TestT/new (0.00s)"
fails 0 '^A known failure' 'FAILED t.py::p[a old] - assert 0\nERROR in the log\n1 failed in 0.01s'
fails 1 '^t.py::p\[a new\] fails' 'FAILED t.py::p[a old] - assert 0\nFAILED t.py::p[a new] - assert 0'
fails 1 '^t.py::q fails' 'FAILED t.py::p[a old] - assert 0\nERROR t.py::q - KeyError'
fails 1 '^It ends with signal 6' '[  FAILED  ] A.Old (0 ms)' 'kill -ABRT $$'
has '^A known failure .*A.Old'
echo "$known TestT failed" >../parent.txt # The line of a test accepts none of its subtests.
once 1 '^TestT/old fails' --known ../parent.txt -- sh -c "printf '%b\\n' '$go\\nFAIL'; exit 1"

test_case "a summary must account for the whole failure"
fails 3 'printed no summary' "$go"
fails 3 'does not explain how the program ended' "$go\\nFAIL" 'exit 66'
fails 0 '^A known failure' "$go\\nFAIL\\nFAIL\\tstore\\t0.01s\\nFAIL"
fails 3 'stopped early' "$go\\nFAIL\\nFAIL\\tstore\\t0.01s\\nFAIL\\tlog [build failed]\\nFAIL"
echo "$known t.py::p failed" >../known.txt
fails 3 'without a name' 'FAILED t.py::p\n2 failed in 0.01s'
fails 0 '^A known failure' 'FAILED t.py::p\nERROR t.py::p\n1 failed, 1 error in 0.01s'
echo "$known broken" >../known.txt
fails 0 '^A known failure' broken

test_case "a log that resembles a runner's fails nothing"
for line in FAIL 'FAILED to connect' 'ERROR store.py cannot connect' '3 errors in 0.50s' 'running 3 tests' 'store.c:12: Failure' \
    '=== RUN   TestA\n    a_test.go:5: --- FAIL: TestB (0.00s)\n        FAIL\n--- PASS: TestA (0.00s)\nPASS' \
    's.\nRan 1 test in 0.001s\n\nOK (skipped=1)'; do
    once 0 'passes in' -- printf '%b\n' "$line"
done

test_case "no count exceeds the seeds, however many tests fail"
once 1 '^Other tests have 44 more failures' -- sh -c 'seq -f "--- FAIL: Test%g (0.00s)" 300; echo FAIL; exit 1'

test_case "seeds show several processors, and one failed seed is no broken setup"
gives 1 '^sh fails in 1 of 4 seeds. Seed 4 needs no delay' test --seeds 4 -- sh -c '[ "$(nproc)" -gt 1 ]'
gives 1 '^sh fails in 1 of 1 seed. Seed 4 needs no delay' test --seed 4 -- sh -c '[ "$(nproc)" -gt 1 ]'

test_case "the clock starts after today, and a resumed campaign keeps its date"
once 0 'passes in' -- sh -c "[ \$(date +%s) -ge $(date +%s) ]"
once 0 '^2031-05-06$' --date 2031-05-06 -- date -u +%F
gives 2 'expected a date such as' test --date tomorrow -- true
gives 0 'passes in 3 of 3' test --seeds 3 --date 2031-05-06 --db ../date.db -- true
gives 0 'passes in 3 of 3' test --seeds 3 --db ../date.db --resume-or-start -- true
gives 2 'belongs to another campaign' test --seeds 3 --date 2031-05-07 --db ../date.db --resume-or-start -- true

test_case "a command from CI works in another checkout"
mkdir build
printf '#!/bin/sh\n[ "$(nproc)" != 4 ] || { date -u +%%F; exit 1; }\n' >build/check.sh
chmod +x build/check.sh
(cd build && CI=true gives 1 '^any checkout: ' test --seeds 3 --date 2031-05-06 -- "$PWD/check.sh")
command=$(sed -n 's/^any checkout: //p' build/out)
mv ../project ../moved
cd -P .
command_gives 1 '^2031-05-06$' sh -c "$command"

test_case "Cargo's programs are visible"
mkdir ../elsewhere
cp /bin/echo ../elsewhere/tool
(export CARGO_BIN_EXE_tool="$work/elsewhere/tool" && once 0 '^called' -- sh -c '"$CARGO_BIN_EXE_tool" called')

test_case "copied programs run without a cache"
(unset HOME XDG_CACHE_HOME && export TMPDIR="$work" && once 0 '^copied' -- sh -ec 'cp /bin/echo /tmp/echo; /tmp/echo copied')

test_case "the kernel agrees with Linux"
touch private
chmod 600 private
once 0 '^600$' -- stat -c %a private
once 0 '^usr$' -- ls /
if [ -x /usr/bin/python3 ]; then
    python 0 passes 'assert resource.getrusage(resource.RUSAGE_SELF).ru_maxrss > 0'
    python 0 passes 'os.mkfifo("f")
for path in "f", "/dev/null":
    by_path, by_descriptor = os.stat(path), os.fstat(os.open(path, os.O_RDONLY | os.O_NONBLOCK))
    assert os.path.samestat(by_path, by_descriptor) and by_path.st_mode == by_descriptor.st_mode'
    python 0 passes 'm, s = os.openpty(); os.write(m, b"ab cd\x17e\x16\x17\n"); assert os.read(s, 99) == b"ab e\x17\n"'

    test_case "a refusal is named if the program printed its error, and otherwise hides no failure"
    python 3 'is not judged.*setxattr' 'os.setxattr(".", "user.a", b"1")'
    python 1 'python3 fails' 'import shutil; shutil.copy2("/etc/passwd", "a"); assert False'
fi
finish
