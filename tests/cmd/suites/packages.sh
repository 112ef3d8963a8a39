#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# packages.sh PROGRAM: whole Go packages under go test -exec, and what its reports say.
set -eu
# shellcheck source=tests/cmd/suites/common.sh
. "$(dirname "$0")/common.sh"
needs go version
export GOCACHE="$root/build/go-cache" CGO_ENABLED=0 GOFLAGS='-buildvcs=false -vet=off'
mkdir flaky sound
printf 'module example.org/nightly\ngo 1.19\n' >go.mod
cat >flaky/count_test.go <<'END'
package flaky

import (
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

func count() int32 {
	var total int32
	var group sync.WaitGroup
	for i := 0; i < 2; i++ {
		group.Add(1)
		go func() {
			old := atomic.LoadInt32(&total)
			atomic.StoreInt32(&total, old+1) // store
			group.Done()
		}()
	}
	group.Wait()
	return total
}

func TestEarlier(t *testing.T) {
	for i := 0; i < 100; i++ {
		count()
	}
}

func TestProcessors(t *testing.T) {
	if runtime.NumCPU() == 4 {
		t.Fail()
	}
}

func TestCount(t *testing.T) {
	if count() != 2 {
		t.Fail()
	}
}

var users int32

func use(t *testing.T) {
	t.Parallel()
	defer atomic.AddInt32(&users, -1)
	if atomic.AddInt32(&users, 1) > 1 && testing.Short() {
		t.Fail()
	}
	time.Sleep(10 * time.Millisecond)
}

//go:noinline
func wake(ready *sync.Cond) {
	ready.L.Lock() // locker
	ready.Broadcast()
	ready.L.Unlock()
}

func TestWake(t *testing.T) { wake(sync.NewCond(new(sync.Mutex))) }

func TestFirst(t *testing.T)  { use(t) }
func TestSecond(t *testing.T) { use(t) }
END
printf 'package sound\nfunc One() int { return 1 }\n' >sound/sound.go
cat >sound/sound_test.go <<'END'
package sound

import (
	"testing"
	"time"
)

func TestOne(t *testing.T) {
	One()
	if testing.Short() {
		time.Sleep(17 * time.Minute)
	}
}
END
store=count_test.go:$(grep -n '// store' flaky/count_test.go | cut -d : -f 1)

test_case "each failed test has its count and its lines in the runner's report, and no package's report is lost"
command_gives 1 '"Test":"TestProcessors","Output":"    TestProcessors fails in 3 of 12 seeds' \
    go test -json -exec "faultline test --seeds 12 --hold $store=1ms --junit $work/all.xml --json $work/all.json --" -run 'Earlier|Proc|Count|One' ./flaky
has '"Test":"TestCount","Output":"    TestCount fails in 12 of 12 seeds'
has "\"Test\":\"TestCount\",\"Output\":\"      1 ms at $store"
command_gives 1 'another package has' go test -v -exec "faultline test --seeds 2 --junit $work/all.xml --json $work/all.json --" ./...
is "the cases and failures" "2 1" "$(python3 -c 'import sys, xml.etree.ElementTree as xml
report = xml.parse(sys.argv[1])
print(len(report.findall(".//testcase")), len(report.findall(".//failure")))' "$work/all.xml")"
is "the JSON reports" 2 "$(find "$work" -maxdepth 1 -name 'all*.json' | wc -l)"

test_case "the search finds a race after earlier tests have passed its lines"
command_gives 1 '^TestCount fails' env GITHUB_ACTIONS=true go test -exec 'faultline test --seed 3 --' -run 'Earlier|Count' ./flaky
has '^::error file=flaky/count_test.go,line=[0-9]*,.*%0A(cd flaky && go test -exec '

test_case "a call through sync.Locker can be held"
locker=count_test.go:$(grep -n '// locker' flaky/count_test.go | cut -d : -f 1)
command_gives 0 '^ok' go test -exec "faultline test --seeds 1 --hold $locker=1ms --" -run Wake ./flaky

test_case "parallel tests overlap"
command_gives 1 '^Test\(First\|Second\) fails in 1 of 1' go test -short -exec 'faultline test --seeds 1 --' -run 'First|Second' ./flaky

test_case "a filter need not match in every package"
command_gives 0 '^flaky.test has no test that the filter selects' go test -v -exec 'faultline test --seeds 2 --' -run One ./...
command_gives 0 '^ok.*no tests to run' go test -exec "faultline test --seeds 2 --hold $locker=1ms --" -run Wake ./...
command_gives 1 'cannot be written\|cannot write' go test -exec "faultline test --seeds 1 --hold $locker=1ms --json /dev/full --" -run Wake ./sound

test_case "coverage is that of seed 1"
command_gives 0 'coverage: 100.0%' go test -coverprofile="$work/cover.out" -exec 'faultline test --seeds 2 --' ./sound
has 'sound.go:.* 1$' "$work/cover.out"

test_case "Go's timeout extends the limit, and its SIGQUIT leaves a report"
command_gives 0 '^ok' go test -short -timeout 20m -exec 'faultline test --seeds 1 --' ./sound
mkdir -p "$work/go-build1/b001"
go test -c -o "$work/go-build1/b001/sound.test" ./sound
command_gives 3 'stopped by SIGQUIT after [0-9]* run' timeout --preserve-status -s QUIT 3 faultline test --seeds 1000000 --jobs 1 -- "$work/go-build1/b001/sound.test"
finish
