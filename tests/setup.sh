#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# setup.sh ROOT: scenarios/install.sh prints one line on success, apt's output on failure, and a command
# for an administrator without root. dpkg, apt and id are mocked, so nothing is installed.
set -eu
script=$(realpath -e "$1/scenarios/install.sh")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/bin"
for tool in sh env mktemp cat rm seq; do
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
stand_in id 'echo 0'

wrong() {
    echo "setup: $1"
    cat "$work/out"
    exit 1
}
# ends STATUS [ARGUMENT…]
ends() {
    expected=$1
    shift
    status=0
    env -i PATH="$work/bin" CALLS="$work/calls" TMPDIR="$work" sh "$script" "$@" >"$work/out" 2>&1 || status=$?
    [ "$status" = "$expected" ] || wrong "found status $status of install.sh $*, expected $expected"
}

ends 0
[ "$(cat "$work/out")" = "installing 2 packages: cmake make" ] || wrong "expected one line"
grep -q "install --no-install-recommends cmake make" "$work/calls" || wrong "found no call of apt-get install"

stand_in apt-get 'echo "E: no such mirror"; exit 100'
ends 2
grep -q "E: no such mirror" "$work/out" || wrong "expected apt's output"

stand_in id 'echo 1000'
ends 2
grep -qx "apt-get update && apt-get install -y --no-install-recommends cmake make" "$work/out" ||
    wrong "expected a line to paste"

# Test dependencies are installed only with --tests.
stand_in dpkg-query 'exit 1'
ends 2
! grep -q -e criterion -e clang "$work/out" || wrong "test dependencies are installed without --tests"
ends 2 --tests
grep -q criterion "$work/out" || wrong "--tests does not install the test dependencies"
ends 2 --test
grep -q "found --test, expected" "$work/out" || wrong "expected a usage error"
