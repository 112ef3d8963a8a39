#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): ROOT
# from_git.sh ROOT: the manual's project for FetchContent gets Faultline from a git URL. Only the user's file is
# compiled, to save time; machine.sh builds and installs a clone.
set -eu
root=$(realpath -e "$1")
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../../helpers.sh"
for tool in git make; do
    command -v $tool >/dev/null || { echo "skipped: $tool is not installed"; exit 77; }
done

# The source need not be a checkout, and may have uncommitted changes.
export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1
unset GIT_DIR GIT_WORK_TREE GIT_INDEX_FILE
git init -q -b main origin
(cd "$root" && cp -R CMakeLists.txt core reports scenarios sim "$work/origin")
git -C origin add .
git -C origin -c user.name=Test -c user.email=test@example.org -c gc.auto=0 -c maintenance.auto=false commit -q -m Source

test_case "the manual's project compiles against the fetched headers"
mkdir project
# shellcheck disable=SC2016 # These are code fences.
sed -n '/^```cmake/,/^```$/p' "$root/scenarios/manual/reference/platforms.md" |
    sed "/^\`\`\`/d; s|https://example.org/faultline.git|file://$work/origin|" >project/CMakeLists.txt
grep -q "GIT_REPOSITORY file://" project/CMakeLists.txt || abort "the manual's URL was not replaced"
cp "$root/tests/cmd/install/library/one.c" project/main.c
cmake -S project -B build -G 'Unix Makefiles' >out 2>&1 || abort "$(tail -n 20 out)"
make -C build main.c.o >out 2>&1 || fail "main.c does not compile"
has libfaultline_core.a build/CMakeFiles/app.dir/link.txt

test_case "Faultline's tests stay out of it"
[ ! -e build/_deps/faultline-build/tests ] || fail "they were configured"
finish
