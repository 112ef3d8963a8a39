#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# run.sh [--deep] [--lto] [--jobs N] [FOLDER|NAME…]: build, and run the tests without the label `slow`, or all tests of
# those folders and names. README.md explains the options. Ends with "N passed, N failed, N skipped".
set -eu
cd "$(dirname "$0")/.."

usage() {
    echo "usage: sh tests/run.sh [--deep] [--lto] [--jobs N] [FOLDER|NAME…]" >&2
    exit 2
}

# has_tests PATH: whether that folder of tests/ exists, or a script of that name.
has_tests() {
    for file in "tests/$1" "tests/$1".*; do
        [ ! -e "$file" ] || return 0
    done
    return 1
}

# pattern_of FOLDER|NAME: a source folder has the tests of the nearest folder that mirrors it.
pattern_of() {
    subject=${1#./}
    subject=${subject%/}
    case $subject in
    sim) subject='base|campaign|check|cmd|explain|script|servers|world' ;;
    scenarios/manual | scenarios/manual/*) subject=manual ;;
    *[:@]*) ;;
    *)
        if [ ! -e "$subject" ] && ! has_tests "$subject"; then
            echo "tests/run.sh: found no folder or test $1" >&2
            exit 2
        fi
        subject=${subject#sim/}
        subject=${subject#tests/}
        subject=${subject%.*}
        until has_tests "$subject" || [ "$subject" = "${subject%/*}" ]; do subject=${subject%/*}; done
        ;;
    esac
    echo "^($subject)(\$|[/:@])"
}

jobs=$(nproc) patterns='' folder=build
while [ $# -gt 0 ]; do
    case $1 in
    --deep) export FAULTLINE_DEEP=1 ;;
    --lto) folder='build-tests' ;;
    --jobs)
        case ${2:-} in '' | 0 | *[!0-9]*) usage ;; esac
        jobs=$2
        shift
        ;;
    -*) usage ;;
    *) patterns="${patterns:+$patterns|}$(pattern_of "$1")" ;;
    esac
    shift
done

logs=$folder/test-logs
# shellcheck source=tests/harness/runner.sh
. tests/harness/runner.sh

build_all() {
    if [ $folder = build ]; then
        check build env FAULTLINE_BUILD="$PWD/build" sh scenarios/build.sh --tests
    else
        release
    fi
}

# Unit tests do not need the program, whose link takes longest. So a configured build runs them first.
run_subjects() {
    listing() { ctest --test-dir $folder -N -V -R "$patterns" "$@" 2>/dev/null; }
    unit_programs=$(listing -L '^criterion$' | sed -n 's|.*Test command: .*/tests/\(unit_[a-z_]*\)".*|\1|p' | sort -u)
    if [ -n "$unit_programs" ]; then
        # shellcheck disable=SC2086 # The programs are separate words.
        check build-units cmake --build $folder -j "$jobs" --target $unit_programs || return
        check units run_ctest $folder -j "$jobs" -R "$patterns" -L '^criterion$' || return
        set -- -LE "^(criterion|$left_out)\$"
    else
        set -- -LE "^($left_out)\$"
    fi

    build_all || return
    if [ -z "$unit_programs" ] || listing "$@" | grep -q 'Test command'; then
        check tests run_ctest $folder -j "$jobs" -R "$patterns" "$@"
    fi
}

if is_deep; then left_out=nothing; else left_out=deep; fi
if [ -n "$patterns" ]; then
    run_subjects || true # check has counted any failure.
else
    is_deep || left_out='deep|slow'
    { build_all && check tests run_ctest $folder -j "$jobs" -LE "^($left_out)\$"; } || true
fi
finish
