// SPDX-License-Identifier: Apache-2.0

// return_false PROGRAM SUFFIX patches a Go program for x86-64, so that the function with that suffix returns false.
package main

import (
	"debug/elf"
	"debug/gosym"
	"log"
	"os"
	"strings"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// With cgo, the linker puts C's start-up code before Go's text. The table's header has the real start.
func textStart(program *elf.File) uint64 {
	return program.ByteOrder.Uint64(must(program.Section(".gopclntab").Data())[24:])
}

func main() {
	program := must(elf.Open(os.Args[1]))
	text := program.Section(".text")
	lines := gosym.NewLineTable(must(program.Section(".gopclntab").Data()), textStart(program))
	for _, function := range must(gosym.NewTable(nil, lines)).Funcs {
		if strings.HasSuffix(function.Name, os.Args[2]) {
			returnFalse := []byte{0x31, 0xc0, 0xc3} // xor eax, eax; ret
			must(must(os.OpenFile(os.Args[1], os.O_WRONLY, 0)).WriteAt(returnFalse, int64(function.Entry-text.Addr+text.Offset)))
			return
		}
	}
	log.Fatal("found no such function")
}
