#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# samples_test.sh PROGRAM: the draw of the sample servers' mutants, and the steps that score them.
# A script stands in for the fuzzer, except in the last case.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../helpers.sh"
export PYTHONPATH="$here" PYTHONDONTWRITEBYTECODE=1
git -C "$here" cat-file -e HEAD:tests/flaws 2>/dev/null || skip "needs a git checkout"

test_case "the draw leaves out switches and the code behind them, and nothing else"
python3 - <<'END' || fail "wrong mutants"
import subprocess
from sample_sites import live_sites, mutate

def mutated(body, name="step"):
    return {site.old for site in live_sites(f"void {name}(void)\n{{\n{body}\n}}\n", "raft", "a.c")}

assert mutated('if (a < b && has("x")) {\nc();\n} else {\nd();\n}') == {"d();"}
assert mutated('if (!has("x")) {\nc();\n}') == {"c();"}
assert mutated('if (a || (b && has("x"))) {\nc();\n}') == {"a", "c();"}
assert mutated('if (a && !has("x")) {\nc();\n}') == {"a", "c();"}
assert mutated('if (a && (b || !has("x"))) {\nc();\n}') == {"a", "c();"}
assert mutated('for (; has("x") && a < b; a++) {\nc();\n}\nd();') == {"d();"}
assert mutated('return has("x") ? a + 1 : b - 1;') == {"- 1"}
assert mutated("c();", name="option") == set()

text = "int main(void)\n{\nint a = 1;\nif (a < 2 && a++) {\na += 4;\n}\nreturn a;\n}\n"
statuses = {}
for site in live_sites(text.replace("main", "step"), "raft", "a.c"):
    subprocess.run(["cc", "-x", "c", "-"], input=mutate(text, site), text=True, check=True)
    statuses[site.old, site.change] = subprocess.run("./a.out").returncode
assert statuses == {("a < 2", "< becomes >"): 1, ("a < 2", "< becomes <="): 6, ("a < 2", "operand dropped"): 6,
                    ("a++", "operand dropped"): 5, ("a += 4;", "dropped"): 2}, statuses
END

score() { sh "$here/run.sh" --score --samples "$@"; }

test_case "the key decides the order, and the servers take turns"
command_gives 0 'has 6 of' score drawn --random 6 --key a
command_gives 0 'has 3 of' score other --random 3 --key b
is servers "raft leases membership raft leases membership" "$(sed 1d drawn/draw.csv | cut -d, -f2 | xargs)"
[ "$(head -n 4 drawn/draw.csv)" != "$(cat other/draw.csv)" ] || fail "two keys drew the same mutants"
command_gives 1 'has the draw of --key a' score drawn --random 6 --key b

# Each call takes the next line of `statuses`, and notes whether its server has a mutant.
cat >fuzzer <<END
#!/bin/sh
echo "\$(cat source/*.c | grep -c sample_switch) \$*" >>"$work/calls"
printf 'scenario "a", seed 1\nhistory: stale\n'
exit \$(sed -n "\$(wc -l <"$work/calls")p" "$work/statuses")
END
chmod +x fuzzer
printf '%s\n' 1 0 3 0  1 3 0 0  0 1 >statuses
export CC=true

test_case "no mutant runs without a label"
command_gives 1 "draw.csv:2: found the label ''" score drawn --screen ./fuzzer --survivors 2
[ ! -e calls ] || fail "a campaign ran"

test_case "a longer draw keeps the labels"
sed -i -e '3s/,,$/,harmless,/' -e 's/,,$/,harmful,/' drawn/draw.csv
command_gives 0 'has 7 of' score drawn --random 7 --key a
is labels 5 "$(grep -c ',harmful,$' drawn/draw.csv)"

test_case "only harmful mutants that pass survive, and the screening resumes"
command_gives 0 '2 harmful mutants screened' score drawn --screen ./fuzzer --survivors 1
command_gives 1 'only 1 of 2 survivors' score drawn --measure ./fuzzer --survivors 2
command_gives 0 '4 harmful mutants screened' score drawn --screen ./fuzzer --survivors 2
is results "1,found 3,passed 4,status 3 5,passed" "$(sed 1d drawn/screen.csv | cut -d, -f1,3 | xargs)"
is campaigns 4 "$(grep -c '^1 fuzz --server driver.lua --seeds 2 ' calls)"

test_case "only status 1 is a finding, and a finished measurement runs nothing again"
for _ in first again; do
    command_gives 0 '^old found 1 of 2' score drawn --measure ./fuzzer --survivors 2 --name old
    is mutants "1 1 0 0" "$(sed 1,4d calls | cut -d' ' -f1 | xargs)"
done
has '^3,membership,found,.*,history,' drawn/old.csv
command_gives 1 'another program or budget' score drawn --measure ./fuzzer --survivors 2 --name old --seconds 5

test_case "a finding without a mutant voids the score"
command_gives 1 'void.* on membership' score drawn --measure ./fuzzer --survivors 1 --name new

test_case "the budget ends a real campaign"
unset CC
capture "$PWD/out" score drawn --measure "$faultline" --survivors 1 --name real --seconds 0.5
has '^0,membership,out of time,' drawn/real.csv

test_case "an edited mutant is refused"
sed -i '2s/,raft,/,leases,/' drawn/draw.csv
command_gives 1 'draw.csv:2: is not mutant 1' score drawn --screen ./fuzzer
finish
