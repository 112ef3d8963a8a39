// SPDX-License-Identifier: Apache-2.0

// retry [clock|yield]: goroutines retry without a pause until another one has read from a socket, as calls of gRPC do
// after a reset. Each attempt allocates and may read the clock, or it only yields.
package main

import (
	"fmt"
	"net"
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

var hasRead int32
var attempt []*int

func retry(mode string) {
	for atomic.LoadInt32(&hasRead) == 0 {
		if mode == "yield" {
			runtime.Gosched()
			continue
		}
		for i := 0; i < 16; i++ {
			attempt = make([]*int, 8)
		}
		if mode == "clock" {
			time.Now()
		}
	}
}

func main() {
	listener, _ := net.Listen("tcp", "127.0.0.1:0")
	writer, _ := net.Dial("tcp", listener.Addr().String())
	reader, _ := listener.Accept()
	go func() {
		reader.Read(make([]byte, 1))
		atomic.StoreInt32(&hasRead, 1)
	}()
	time.Sleep(time.Millisecond)

	var group sync.WaitGroup
	for i := 0; i < 10; i++ {
		group.Add(1)
		go func() {
			retry(os.Args[1])
			group.Done()
		}()
	}
	began := time.Now()
	writer.Write([]byte{0})
	group.Wait()
	fmt.Println(time.Since(began).Milliseconds())
}
