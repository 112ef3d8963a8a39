# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh disable=SC2034
# The harness of the shell tests whose first argument is the program, or a build folder for `install_build`.
# Sourcing this moves to a temporary folder, $work, which stays if the test fails.
# A failed check lets the test go on, and `finish` then fails it. So does ending before `finish`.

# Tests are POSIX scripts, but dash cannot tell which line called a function. These options make bash behave like dash.
[ -n "${BASH_VERSION:-}" ] || exec bash --posix +B -O xpg_echo "$0" "$@"

faultline=$(realpath -e "$1")
program=$faultline # Tests use either name.
work=$(mktemp -d)
campaign= # The process id of a background campaign, which must not outlive the test.
has_finished='' case_name='' last_command='' last_output='' last_error=''
unset CI # It adds lines.
export FAULTLINE_PROGRESS=0 # The output must not depend on the machine's speed.

# Prints the lines of the test's own file that led here, outermost first: "FILE:12" or "FILE:12, via line 5".
# shellcheck disable=SC3044
place_in_test() {
    frame=0
    while caller $frame; do frame=$((frame + 1)); done | awk -v file="$0" '
        substr($0, length($1 $2) + 3) == file { lines = lines == "" ? $1 : $1 ", via line " lines }
        END { print file ":" lines }'
}

# The exit trap. Status 77 means skipped, which must not hide an earlier failure either.
end_test() {
    end_status=$?
    if [ -s "$work/missing_tool" ]; then
        echo "skipped: needs $(head -n 1 "$work/missing_tool")"
        rm -f "$work/failed"
        end_status=77
    fi
    if [ -z "$has_finished" ] && [ "$end_status" != 77 ]; then
        report_failure "${last_error:-$0}" "the test ended before finish, with status $end_status"
    fi
    [ -z "$campaign" ] || kill "$campaign" 2>/dev/null || true

    if [ -e "$work/failed" ]; then
        echo "the test's files are in $work"
        exit 1
    fi
    rm -rf "$work"
    exit "$end_status"
}
trap end_test EXIT
# shellcheck disable=SC3041,SC3047,SC3028
set -E && trap 'last_error="$BASH_SOURCE:$LINENO: $BASH_COMMAND"' ERR
cd "$work" || exit

# Install that build folder under $work/usr. The installed program becomes the program, also on PATH.
install_build() {
    cmake --install "$faultline" --prefix "$work/usr" >/dev/null
    faultline=$work/usr/bin/faultline PATH=$work/usr/bin:$PATH
    program=$faultline
}

# go_build ARGUMENT…: tests share one cache and take turns, so that Go compiles its standard library only once.
# The caller sets $root to the source tree.
go_build() {
    go version >/dev/null || return
    go_cache=${root:?}/build/go-cache
    mkdir -p "$go_cache"
    GOCACHE=$go_cache CGO_ENABLED=0 flock "$go_cache" go build "$@"
}

# test_case NAME: name the checks that follow.
test_case() { case_name=$1; }

# report_failure PLACE MESSAGE: verdicts come last, so this shows the end of the output.
report_failure() {
    echo "FAIL: $1: ${case_name:+$case_name: }$2"
    [ -z "$last_command" ] || printf '  last command: %s\n' "$last_command"
    [ ! -f "${last_output:-out}" ] || tail -n 20 "${last_output:-out}" | sed 's/^/  | /'
    : >"$work/failed"
}

fail() { report_failure "$(place_in_test)" "$*"; }

# skip REASON
skip() {
    echo "skipped: $*"
    exit 77
}

# requires TOOL…: skip the test unless each is installed.
requires() {
    for required_tool; do
        command -v "$required_tool" >/dev/null || skip "needs $required_tool"
    done
}

# bash calls this in a subshell. A missing optional tool skips the test, unless a check has failed before.
command_not_found_handle() {
    echo "$1: command not found" >&2
    case $1 in
    cargo | clang | curl | gdb | git | go | ip | openssl | patch | patchelf | skopeo | sqlite3 | tshark | umoci | xmllint | zstd)
        [ -e "$work/failed" ] || echo "$1" >>"$work/missing_tool"
        ;;
    esac
    return 127
}

finish() {
    has_finished=yes
    [ ! -e "$work/failed" ]
}

# abort MESSAGE: for a failure after which the test cannot go on.
abort() {
    fail "$@"
    has_finished=yes
    exit 1
}

# is WHAT EXPECTED FOUND
is() { [ "$2" = "$3" ] || fail "$1: found $3, expected $2"; }

# has PATTERN [FILE]
has() { grep -q -- "$1" "${2:-out}" || fail "expected \"$1\" in ${2:-the output}"; }

# lacks PATTERN [FILE]
lacks() {
    grep_status=0
    grep -q -- "$1" "${2:-out}" || grep_status=$?
    case $grep_status in
    0) fail "did not expect \"$1\" in ${2:-the output}" ;;
    1) ;;
    *) fail "cannot search ${2:-the output} for \"$1\"" ;;
    esac
}

# capture FILE COMMAND…: run the command with its output in FILE, an absolute path, and set $status.
capture() {
    last_output=$1 status=0
    shift
    last_command=$*
    "$@" >"$last_output" 2>&1 || status=$?
}

# command_gives STATUS PATTERN COMMAND…: the command exits with STATUS and prints a line that matches, into `out`.
command_gives() {
    expected=$1 pattern=$2
    shift 2
    capture "$PWD/out" "$@"
    if [ "$status" != "$expected" ] || ! grep -q -- "$pattern" out; then
        fail "status $status, expected $expected and \"$pattern\""
    fi
}

# gives STATUS PATTERN ARGUMENT…: the same for the program.
gives() {
    expected=$1 pattern=$2
    shift 2
    command_gives "$expected" "$pattern" "$faultline" "$@"
}

# gives_in_time STATUS PATTERN ARGUMENT…: the same for a campaign that only --time ends. A slow machine gets more time.
gives_in_time() {
    expected=$1 pattern=$2
    shift 2
    for seconds in 0.5 2 8; do
        capture "$PWD/out" "$faultline" "$@" --time ${seconds}s
        if [ "$status" = "$expected" ] && grep -q -- "$pattern" out; then return; fi
    done
    gives "$expected" "$pattern" "$@" --time 32s
}

# runs STATUS PATTERN BODY [OPTIONS]: the same for one seed of a scenario.
runs() {
    echo "scenario 'case' { ${4:-} run = function(c) $3 end }" >case.lua
    gives "$1" "$2" run case.lua --seeds 1 --jobs 1
}

# claim_verdict JSON-REPORT CLAIM
claim_verdict() {
    python3 -c 'import json, sys
print(*(claim["verdict"] for claim in json.load(open(sys.argv[1]))["claims"] if claim["claim"] == sys.argv[2]))' "$@"
}

# --- older dialects, which lint.sh refuses in new tests ---

# exits STATUS COMMAND…: the command exits with STATUS. Its output goes to $work/said, from any folder.
exits() {
    wanted=$1
    shift
    capture "$work/said" "$@"
    [ "$status" = "$wanted" ] || fail "status $status, expected $wanted"
}

# ends STATUS ARGUMENT…: the same for the program.
ends() {
    wanted=$1
    shift
    exits "$wanted" "$faultline" "$@"
}

# says TEXT [FILE]: that output contains the literal text.
says() { grep -aqF -e "$1" "${2:-$work/said}" || fail "expected \"$1\" in ${2:-the output}"; }

# ends_saying STATUS TEXT ARGUMENT…
ends_saying() {
    wanted=$1 text=$2
    shift 2
    ends "$wanted" "$@"
    says "$text"
}
