#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# go.sh PROGRAM: go test -exec finds the tutorial's race, and any scenario can hold goroutines in all processes.
set -eu
# shellcheck source=tests/cmd/suites/common.sh
. "$(dirname "$0")/common.sh"
needs go version
export GOCACHE="$root/build/go-cache" CGO_ENABLED=0 GOFLAGS=-buildvcs=false
cp -r "$root/scenarios/suites/tutorial" node
cat >node/idle_test.go <<'END'
package node

import (
	"flag"
	"sync"
	"testing"
	"time"
)

var isBroken = flag.Bool("broken", false, "")

func TestIdle(t *testing.T) {
	for *isBroken {
		time.Sleep(time.Second)
	}
}

//go:noinline
func lockBoth(a, b *sync.Mutex) {
	a.Lock()
	b.Lock() // second
	b.Unlock()
	a.Unlock()
}

func TestOrder(t *testing.T) {
	if !*isBroken {
		return
	}
	var a, b sync.Mutex
	done := make(chan bool)
	go func() { lockBoth(&a, &b); done <- true }()
	lockBoth(&b, &a)
	<-done
}
END
unlock=node.go:$(grep -n '^	n.mutex.Unlock()' node/node.go | cut -d : -f 1)
go_test() { (cd node && go test -vet=off "$@"); }

test_case "the race is reduced to the one line that matters"
command_gives 1 '^TestStopAnswersProposals fails in [0-9]* of 50 seeds. Seed [0-9]* needs one delay:$' go_test -exec 'faultline test --seeds 50 --'
has "^  [0-9.]* ms at node.go:[0-9]*, in (\*Node)\.\(isStopped\|Propose\)\$"
has '^--- FAIL: TestStopAnswersProposals'
check=$(sed -n 's/^check a fix:  //p' out)

test_case "it replays from the repository's top, after go has deleted the binary"
gives 1 'TestStopAnswersProposals failed' replay last
lacks 'differs\|warning'
has 'this runs a kept copy of the build of node.test that failed'
gives 1 'needed .*hold of a1 at node.go' explain last --runs 2 --jobs 1

test_case "the advised command fails too"
command_gives 1 '^TestStopAnswersProposals fails in' sh -c "cd node && $check -vet=off"
has '^This is the same binary that failed before'

test_case "it works with the program off PATH, and keeps the options that a fix needs"
mkdir 'my tools'
ln -s "$faultline" 'my tools/fl'
echo 'expect: another failure' >node/known.txt
off_path() { (PATH=${PATH#*:} && "$@"); }
command_gives 1 '^check a fix: ' off_path go_test -exec "'../my tools/fl' test --seeds 1 --hold $unlock=4ms --known known.txt --seed-time 50s --"
has "^check a fix: .* --known /.*/node/known.txt --seed-time 50s --"
command_gives 1 '^TestStopAnswersProposals fails in 20 of 20' off_path sh -c "cd node && $(sed -n 's/^check a fix:  //p' out) -vet=off"

test_case "after a fix that removes the line, the advised command names one that passes"
cp -r node fixed
sed -i '/stopped := n.isStopped()/d; s/if stopped {/if n.stopped {/' fixed/node.go
command_gives 1 "cannot hold at $unlock" sh -c "cd fixed && go test -vet=off -exec 'faultline test --hold $unlock=4ms --'"
lacks 'same binary'
command_gives 0 'passes in 100 of 100' sh -c "cd fixed && $(sed -n 's/^search again: //p' out) -vet=off -v"

test_case "go test -json"
command_gives 1 '"Action":"fail".*"Test":"TestStopAnswersProposals"' go_test -json -exec "faultline test --seeds 2 --hold $unlock=4ms --"
has 'TestStopAnswersProposals fails in 2 of 2'
gives 1 'after: TestStopAnswersProposals failed' replay last
go_test -c -o ../node.test

test_case "delays that the failure does not need are dropped, within the budget"
several="--seed 1 --hold $unlock=4ms,node_test.go:13=1us,syncs=1ms,node.go:46=1us"
# shellcheck disable=SC2086
{
    gives 1 "check a fix:  faultline test --hold $unlock=4ms -- ./node.test .-test.run=^TestStopAnswersProposals" test $several -- ./node.test
    gives 1 'needs at most [2-4] delays; --reduce' test $several --reduce 0s -- ./node.test
    has 'the same binary that failed before; after a fix, rebuild it first'
}

test_case "a hold needs a lock, and a goroutine that gets there"
gives 2 "cannot hold at node.go:25: .*the nearest such line is ${unlock#*:}\. If a fix .* without --hold\$" test --hold node.go:25=1ms -- ./node.test
gives 3 "no goroutine reached the hold at $unlock" test --seeds 2 --hold "$unlock=1ms" -- ./node.test -test.run TestIdle
has 'node.test is not judged: a delay of --hold took effect in no seed'
lacks intends

test_case "an inlined Lock is a site"
second=idle_test.go:$(grep -n '// second' node/idle_test.go | cut -d : -f 1)
gives 1 "1 ms at $second, in lockBoth" test --seeds 1 --hold "$second=1ms" -- ./node.test -test.run TestOrder -broken

test_case "Go's own timeout is a hang"
gives 1 '^node.test hangs in 1 of 1' test --seeds 1 -- ./node.test -test.run TestIdle -broken -test.timeout 5s
lacks 'a variable'

test_case "holds reach a copy that a script starts, and repeat"
gives 1 "ms at $unlock" test --seeds 1 --verify --hold "$unlock=4ms" -- sh -c 'cp node.test /tmp/copy && /tmp/copy'

test_case "only a lasting hold outlives a restart, and a share of 1 has every site"
cat >holds.lua <<'END'
scenario "restart" { seeds = 1, run = function(c)
  local app = c:app { "node.test", may_exit = true }
  local site = param("site", "*")
  app:hold_at(site, { hold = 8*ms, share = site == "*" and param("share", 1.0) or nil, lasting = param("lasting", false) })
  sleep(3*s)
  local first = app.status
  app:restart()
  sleep(3*s)
  expect(first == 0, "statuses " .. first .. " and " .. app.status)
end }
END
set -- run holds.lua --program ./node.test
gives 1 'statuses 1 and 0' "$@" --param "site=$unlock"
gives 1 'statuses 1 and 1' "$@" --param "site=$unlock" --param lasting=true
gives 2 'expected both or neither' "$@" --param share=0
"$faultline" replay holds.lua --program ./node.test --seed 1 -v >out || true
for line in "${unlock#*:}" 46; do has "held for [1248] ms at node/node.go:$line\$"; done
finish
