#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM CC
# unity.sh PROGRAM COMPILER: files that share a group of the unity build keep their own names, or the build fails.
set -eu
root=$(realpath -e "$(dirname "$0")/../../..")
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
compiler=$2
mkdir core

cat >CMakeLists.txt <<END
cmake_minimum_required(VERSION 4.4)
project(groups C)
set(FAULTLINE_UNITY_BUILD ON)
include($root/sim/cmd/unity.cmake)
file(GLOB sources CONFIGURE_DEPENDS core/*.c)
add_executable(groups main.c \${sources})
target_compile_options(groups PRIVATE -Werror)
faultline_unity(groups)
END

# write NAME DECLARATIONS EXPRESSION: writes a file whose function returns the expression, which must be 1.
write() {
    printf '/* A file. */\n%s\nint %s(void)\n{\n    return %s;\n}\n' "$2" "$1" "$3" >"core/$1.c"
    declarations="$declarations int $1(void);" calls="$calls && $1() == 1"
    echo "$declarations int main(void) { return !(1 $calls); }" >main.c
}
declarations='' calls=''

# twice NAME DECLARATIONS EXPRESSION: writes two such files.
twice() { write "$1_1" "$2" "$3" && write "$1_2" "$2" "$3"; }

builds() { command_gives "$1" "$2" cmake --build build; }
count_objects() { grep -c '"file"' build/compile_commands.json; }

test_case "each kind of name may be in two files"
twice variable 'static int count;' '++count'
twice list 'static int first, second;' '++second'
twice array 'static int counts[2] = {0};' '++counts[0]'
twice pointer 'static int (*callback)(void);' '!callback && (callback = (int (*)(void))1)'
twice function "$(printf 'static int\nhelp(void)\n{\n    return 1;\n}')" 'help()'
twice anonymous "$(printf 'static struct {\n    int field;\n} state;')" '++state.field'
twice tag "$(printf 'struct pair {\n    char field;\n};')" 'sizeof(struct pair)'
twice type 'typedef char small;' 'sizeof(small)'
twice enumerator "$(printf 'enum {\n    NONE,\n    ONE\n};')" ONE
write macro_1 '#define limit 1' limit
write macro_2 '' '({ int limit = 1; limit; })'
command_gives 0 'Build files' cmake -S . -B build -DCMAKE_C_COMPILER="$compiler" -DCMAKE_EXPORT_COMPILE_COMMANDS=ON \
    -DCMAKE_C_COMPILER_LAUNCHER="sh;$root/sim/cmd/compile_group.sh;$PWD/clash"
builds 0 groups
build/groups || fail "two files share a variable"
is 'the objects: two groups, and main' 3 "$(count_objects)"

test_case "an edit that adds a clash changes the groups"
sleep 1 # For make, on a file system with coarse times.
sed -i 's/^struct pair/static int count;\n&/; s/return .*/return ++count;/' core/tag_1.c
builds 0 groups
build/groups || fail "two files share a variable"

test_case "an error that a file also has alone is no clash"
cp core/tag_1.c sound.c
echo 'int broken = undeclared;' >>core/tag_1.c
command_gives 0 'tag_1.c:.*error' sh -c '! cmake --build build'
[ ! -e clash ] || fail "the build would start again without groups"
cp sound.c core/tag_1.c

test_case "a clash that a macro hides fails the build, and is marked"
echo '#define DECLARE(name) static int name##_count' >core/declare.h
"$compiler" --version | grep -q clang && initialiser=' = 0' || initialiser= # Only gcc notices it without one.
twice hidden "$(printf '#include "declare.h"\nDECLARE(hidden)%s;' "$initialiser")" '++hidden_count'
command_gives 0 'error: .*hidden_count' sh -c '! cmake --build build'
[ -e clash ] || fail "the build would not start again without groups"
finish
