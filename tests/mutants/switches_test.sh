#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM CC LUA_FLAGS
# switches_test.sh PROGRAM COMPILER LUA-OPTION…: a switch acts like the removal of its operand, in C and in Lua.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../helpers.sh"
shift
export PYTHONPATH="$here" PYTHONDONTWRITEBYTECODE=1

test_case "a drawn mutant lacks one operand, and the key decides the sample"
python3 - <<'END' || fail "wrong mutants"
from draw import AREAS, all_mutants, draw, removals
from switches import ROOT
def removed(text, language):
    return [text[start:end] for start, end in removals(text, language)]
assert removed('if (p && p->n > f(1, "&&") && !q) { assert(a || b); } /* a && b */\n', ".c") == ['&& p->n > f(1, "&&")', "&& !q"]
assert removed("local is_on = a == 1 or not f(b)\ng() -- a and b\n", ".lua") == ["a == 1 or", "or not f(b)"]
mutants = all_mutants(ROOT, {"audit": AREAS["audit"]})
first, again, other = (draw(mutants, key, 9) for key in "112")
assert first == again != other and len(set(first)) == 9
assert all(list(ROOT.glob(pattern)) for patterns in AREAS.values() for pattern in patterns)
END

mkdir source marks
cat >source/rule.c <<'END'
int rule(int a, int b, int c, int d) { return (a || b) && !(c && d); }
END
cat >source/rule.lua <<'END'
local a, b, c, d = ...
return (a or b) and not (c and d)
END
cat >main.c <<'END'
#include <lauxlib.h>
#include <stdlib.h>
#include <string.h>
int rule(int a, int b, int c, int d);
int switch_load_lua(lua_State *, const char *, size_t, const char *, const char *);
int main(int count, char **words)
{
    lua_State *lua = luaL_newstate();
    for (int slot = 2; slot < count; slot++) {
        int bits = atoi(words[slot]);
        switch_load_lua(lua, words[1], strlen(words[1]), "rule", "t");
        for (int bit = 0; bit < 4; bit++) lua_pushboolean(lua, bits >> bit & 1);
        lua_call(lua, 4, 1);
        printf("%d%d", rule(bits & 1, bits & 2, bits & 4, bits & 8), lua_toboolean(lua, -1));
        lua_pop(lua, 1);
    }
}
END

test_case "each switch gives the truth table of the text without its operand, and a bisection finds it"
python3 - "$@" <<'END' || fail "wrong switches"
import os, subprocess, sys
from pathlib import Path
from draw import all_mutants
from switches import ROOT, Switches
from verdicts import noticed

mutants, switches = all_mutants(".", {"rules": ["source"]}), Switches(".")
switches.write(Path("."), mutants)
runtime = [ROOT / "tests/mutants/switch_map.c", ROOT / "tests/mutants/switch_lua.c", "switches/modules.c"]
subprocess.run(["sh", ROOT / "tests/mutants/compile_copy.sh", Path.cwd(), "switches",
                sys.argv[1], f"-I{ROOT}", Path.cwd() / "source/rule.c", "main.c", *runtime, *sys.argv[2:]], check=True)

def run(on, inputs=range(16)):
    switches.turn_on("marks", on)
    chunk = f"do {Path('source/rule.lua').read_text()} end"
    output = subprocess.check_output(["./a.out", chunk, *map(str, inputs)], env=os.environ | {"FAULTLINE_BLOCKS": "marks"}, text=True)
    return {"source/rule.c": output[::2], "source/rule.lua": output[1::2]}

def truth_table(text):
    rule = text.split("return")[1].split(";")[0].replace("&&", "and").replace("||", "or").replace("!", "not ").strip()
    return "".join(str(int(eval(rule, {name: bits >> bit & 1 for bit, name in enumerate("abcd")}))) for bits in range(16))

plain = {file: truth_table(Path(file).read_text()) for file in ("source/rule.c", "source/rule.lua")}
assert len(mutants) == 12 and run([]) == plain
for mutant in mutants:
    text = Path(mutant.file).read_text()
    assert run([mutant]) == plain | {mutant.file: truth_table(text[:mutant.start] + text[mutant.end:])}, mutant

# With only `a` true, `a` and `c` decide.
expected = run([], [1])
assert {mutant.removed for mutant in mutants if mutant.name in switches.decided("marks")} == {"a ||", "c &&", "a or", "c and"}
leaves = tuple(mutant for mutant in mutants if "(" not in mutant.removed)
assert [mutant.removed for mutant in noticed(lambda on: run(on, [1]) != expected, leaves)] == ["a ||", "a or"]
assert noticed(lambda on: True, leaves) == []
END

test_case "the product has no switches"
[ -d "$(dirname "$faultline")/switches" ] || lacks 'FAULTLINE_BLOCKS' "$faultline"
finish
