#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: ROOT
# setup.sh ROOT: scenarios/install.sh prints one line on success, apt's output on failure, and a command
# for an administrator without root. dpkg, apt and id are mocked, so nothing is installed.
set -eu
script=$(realpath -e "$1/scenarios/install.sh")
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../../helpers.sh"
mkdir "$work/bin"
for tool in sh env mktemp cat grep rm seq; do
    ln -s "$(command -v $tool)" "$work/bin/$tool"
done
# stand_in NAME TEXT: a program that runs it.
stand_in() {
    printf '#!/bin/sh\n%s\n' "$2" >"$work/bin/$1"
    chmod +x "$work/bin/$1"
}
# The stand-ins expand it.
# shellcheck disable=SC2016
stand_in dpkg-query 'for name; do :; done; [ "$name" = make ] || [ "$name" = cmake ] || printf installed'
# shellcheck disable=SC2016
stand_in apt-get 'seq 700; echo "$@" >>"$CALLS"'
stand_in apt-cache 'printf "%s:\n  Installed: (none)\n  Candidate: %s\n" ninja-build "(none)" gnuplot-nox 5'
stand_in id 'echo 0'

# The program under test is install.sh, with only the stand-ins on its PATH.
stand_in install "exec env -i PATH='$work/bin' CALLS='$work/calls' TMPDIR='$work' sh '$script' \"\$@\""
faultline=$work/bin/install

ends 0
is "the output" "installing 2 packages: cmake make" "$(cat said)"
has "install --no-install-recommends cmake make" calls

stand_in apt-get 'echo "E: no such mirror"; exit 100'
gives 2 "E: no such mirror"

stand_in id 'echo 1000'
gives 2 '^apt-get update && apt-get install -y --no-install-recommends cmake make$'

# Test dependencies are installed only with --tests.
stand_in dpkg-query 'exit 1'
gives 2 cmake
! grep -q -e criterion -e clang out || fail "test dependencies are installed without --tests"
gives 2 criterion --tests
gives 2 "found --test, expected" --test

test_case "libraries that dpkg does not know need no root"
for tool in cc c++ cmake make perl pkg-config protoc-c python3; do stand_in $tool true; done
"$faultline" >out 2>&1 || fail "root was demanded"
gives 0 'tests that need these packages are skipped:.* gdb' --tests
gives 2 'requires root' patchelf

test_case "an optional package that the distribution lacks is left out"
stand_in id 'echo 0'
# shellcheck disable=SC2016
stand_in apt-get 'echo "$@" >"$CALLS"'
gives 0 'has no ninja-build'
has 'recommends gnuplot-nox$' calls

test_case "without apt, only what is missing is listed"
rm bin/apt-get bin/dpkg-query bin/cmake
# shellcheck disable=SC2016
stand_in pkg-config 'case $1 in lua5.4 | jansson) exit 1 ;; esac'
gives 0 'no apt-get.*packages: cmake libjansson-dev$'
finish
