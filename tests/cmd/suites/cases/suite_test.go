// SPDX-License-Identifier: Apache-2.0

package suite

import (
	"crypto/sha256"
	"fmt"
	"log"
	"os"
	"os/exec"
	"sync/atomic"
	"testing"
)

// It stands for the many sound tests of a package.
func TestLogChecksums(t *testing.T) {
	var sum [32]byte
	for i := 0; i < 1000; i++ {
		sum = sha256.Sum256(sum[:])
	}
}

func appendTwice(t *testing.T) {
	var last int64
	done := make(chan bool)
	for i := 0; i < 2; i++ {
		go func() {
			index := atomic.LoadInt64(&last)
			atomic.StoreInt64(&last, index+1)
			done <- true
		}()
	}
	<-done
	<-done
	if last != 2 {
		t.Fatal("two entries got one index")
	}
}

// One race fails all of these.
func TestLogLeader(t *testing.T)   { appendTwice(t) }
func TestLogFollower(t *testing.T) { appendTwice(t) }
func TestLogLearner(t *testing.T)  { appendTwice(t) }
func TestLogRestart(t *testing.T)  { appendTwice(t) }
func TestLogSnapshot(t *testing.T) { appendTwice(t) }
func TestLogCompact(t *testing.T)  { appendTwice(t) }

func TestQuorum(t *testing.T) {
	for _, size := range []int{3, 5, 7} {
		t.Run(fmt.Sprint("members=", size), func(t *testing.T) { t.Fatal("no majority") })
	}
}

func TestOldPanic(t *testing.T) { panic("an accepted bug") }
func TestFatal(t *testing.T)    { log.Fatal("a new bug") }

var isOpen bool

func TestOpen(t *testing.T) { isOpen = true }

// Alone, this test always fails.
func TestOpenNeeded(t *testing.T) {
	if !isOpen {
		t.Fatal("the store is closed")
	}
	appendTwice(t)
}

// Alone, this test never fails.
func TestOpenOptional(t *testing.T) {
	if isOpen {
		appendTwice(t)
	}
}

// The child prints a failing summary, which is not this suite's.
func TestChild(t *testing.T) {
	child := exec.Command(os.Args[0], "-test.run=Quorum")
	child.Stdout = os.Stdout
	if child.Run() == nil {
		t.Fatal("the child has passed")
	}
}
