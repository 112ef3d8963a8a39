#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): BUILD
# four_jobs.sh BUILD: each of the four jobs goes from an installation and an empty folder to an understood failure, with
# at most four commands, each of which the previous one has printed. Only the numbers of seeds are cut down.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/common.sh"
install_build
export XDG_CACHE_HOME="$work/cache"
PATH=$PATH:$(dirname "$etcd") # In place of `server --get etcd`, the application's second command.

# begin NAME FILE…: the example consists of these files.
begin() {
    test_case "$1"
    mkdir "$work/$1"
    cd "$work/$1"
    gives 0 '^Next, run' init --example "$1"
    shift
    is "the files" "$*" "$(find . -type f ! -name out -printf '%P\n' | sort | xargs)"
}

# follow STATUS PATTERN [OPTION…]: run the printed command that matches.
follow() {
    wanted=$1 status=0
    command=$(sed -n "s/^\\([a-z ]*:\\)\\{0,1\\}  *\\(.*faultline $2.*\\)/\\2/p" out | head -n 1)
    shift 2
    sh -c "${command:-false} $*" >out 2>&1 || status=$?
    is "the status of $command" "$wanted" "$status"
}

fits() { [ "$(fold -w 100 out | wc -l)" -le "$1" ] || fail "more than $1 lines"; }

begin failures .luarc.json bootstrap.lua faultline.d.lua follower.lua leader.lua majority.lua partition.lua
follow 0 run --seeds 1
has '^5 scenarios: 5 held'

begin cluster m1.txt m2.txt m3.txt
follow 1 run --filter stalls
has "needless elections .*: missed, with .* from the disks' stalls"
has '^  faultline sweep --cluster m1.txt'
fits 30

begin flaky go.mod node.go node_test.go
if command -v go >/dev/null; then
    export GOCACHE="$root/build/go-cache" CGO_ENABLED=0
    follow 1 test
    has 'fails in [0-9]* of 100 seeds'
    has 'node.go:[0-9]*, in (\*Node)'
    ! grep -q 'as written' out || fail "the program's output has a line of Faultline's"
    fits 30
    follow 1 replay
    has 'a goroutine is held'
else
    echo "skipped: the flaky test needs Go"
fi

begin app app.lua lead.sh
follow 1 fuzz --jobs 1 --filter "'holder is cut off'"
is "the first line" "app.lua on etcd" "$(head -n 1 out | cut -d ' ' -f 1-3)"
is "grants in the timeline" 2 "$(grep -c 'a[123] .*became leader' out)"
has '^the holder is cut off .* loss not noticed (a[123])$'
has '^reduce it: *faultline shrink last$'
fits 30
follow 1 replay
has 'loss not noticed'

test_case "without faults, the example of 0.10.0 holds, and the output says why"
cp "$root/tests/script/lock_check/released_example.lua" app.lua
gives 0 '^held, but no fault was injected; to add random ones:' run app.lua --server etcd --program ./lead.sh --program sleep --seeds 1
has '^  faultline fuzz app.lua --server etcd --program ./lead.sh --program sleep$'
fits 10

test_case "a missing program is named while the run still spins"
"$faultline" run app.lua --server etcd --program ./lead.sh --seeds 1 --seed-time 20s >out 2>&1 &
campaign=$!
until grep -q 'allow it with --program sleep\|^1 scenario' out; do sleep 0.1; done
! grep -q '^1 scenario' out || fail "no warning before the run's end"
kill "$campaign"
wait "$campaign" || true
campaign=

test_case "and also if the script exits"
echo 'scenario "x" { run = function(c) c:app { "sh", "-c", "sleep 1 || exit 3" } sleep(5*s) end }' >exits.lua
gives 3 'Allow it with --program sleep$' run exits.lua --server etcd --program sh --seeds 1
has 'faultline help verdicts#a-request-is-not-emulated'
is "warnings" 1 "$(grep -c 'warning: .*--program sleep' out)"

begin raft raft.py
cp out advice
follow 1 fuzz --jobs 1
has 'leader lacks a committed entry'
fits 35
mv advice out # In that first failure, the voter has not yet reported the entry that the candidate lacks.
follow 1 fuzz --jobs 1 --filter everything --seeds 10..40
has 'votes for .*, although its log ends in term'

test_case "a tutorial's files are copied whole, and nothing is overwritten"
cd "$work"
ends 0 init tutorial --example compose
diff -r -x __pycache__ tutorial "$work/usr/share/faultline/scenarios/compose" >out || fail "the copy differs"
is "executable files" "$(find "$work/usr/share/faultline/scenarios/compose" -type f -perm -100 | wc -l)" \
    "$(find tutorial -type f -perm -100 | wc -l)"
rm tutorial/etcd/image.sh
echo '# edited' >>tutorial/orders/compose.yaml
ends_saying 2 'nothing was written' init tutorial --example compose
[ ! -e tutorial/etcd/image.sh ] || fail "a file was written"

test_case "--ci adds a job that runs the example"
ends 0 init gated --example app --ci github
has 'faultline server --get etcd' gated/.github/workflows/faultline.yml
has 'job-script)" fuzz app.lua --server etcd ' gated/.github/workflows/faultline.yml
ends 0 init built --example flaky --ci gitlab
has '^    - go test -c -o node.test$' built/.gitlab-ci.yml
has '^    - sh .*job-script)" test --seeds 100 -- ./node.test$' built/.gitlab-ci.yml
finish
