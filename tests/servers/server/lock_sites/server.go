// SPDX-License-Identifier: Apache-2.0

// Two goroutines increment a counter, 50 ms apart. Each releases the lock between its read and its write, so an
// increment is lost only if one waits there for the other. The tests name the lines that have a comment.
package main

import (
	"net"
	"runtime"
	"sync"
	"time"
)

var (
	mutex   sync.RWMutex
	counter = new(int)
	done    = make(chan int)
)

//go:noinline
func increment() {
	mutex.RLock() // before-read
	next := new(int)
	*next = *counter + 1
	mutex.RUnlock() // after-read
	mutex.Lock()    // before-write
	counter = next
	mutex.Unlock() // after-write
}

func repeat() {
	for range time.Tick(100 * time.Millisecond) {
		increment()
		done <- 1 // send
	}
}

func main() {
	listener, err := net.Listen("tcp", ":80")
	if err != nil {
		close(done) // unreached
	}
	defer listener.Close()
	go repeat()
	time.Sleep(50 * time.Millisecond)
	go repeat()
	for total := 0; ; {
		total += <-done // receive
		runtime.GC()    // It must keep what only a held goroutine's registers refer to.
		mutex.RLock()
		if *counter < total {
			panic("an increment was lost")
		}
		mutex.RUnlock()
	}
}
