// SPDX-License-Identifier: Apache-2.0

// An idle server with two goroutines, which print a line every 100 ms.
package main

import (
	"net"
	"os"
	"time"
)

type counter struct{ lines int }

func (c *counter) inlined() { c.lines = c.lines*3 + 1 }

//go:noinline
func (c *counter) step(name string) {
	c.inlined()
	os.Stdout.WriteString(name + "\n")
}

//go:noinline
func never() { println("never") }

func repeat(name string) {
	for c := new(counter); ; time.Sleep(100 * time.Millisecond) {
		c.step(name)
	}
}

func main() {
	if _, err := net.Listen("tcp", ":80"); err != nil {
		never()
	}
	go repeat("tick")
	repeat("tock")
}
