// SPDX-License-Identifier: Apache-2.0

// A suite for runner_table.sh, which describes MODE.
package store

import (
	"fmt"
	"os"
	"runtime"
	"syscall"
	"testing"
)

var mode = os.Getenv("MODE")

func TestIssue101(t *testing.T) {
	if mode == "skipped" {
		t.Skip()
	}
	if mode != "sound" && mode != "quit" {
		t.Error("an accepted bug")
	}
}

func TestIssue202(t *testing.T) {
	switch mode {
	case "skipped":
		t.Skip()
	case "new":
		fmt.Print("waiting...")
		t.Error("a new bug")
	case "crash":
		syscall.Kill(os.Getpid(), syscall.SIGKILL)
	case "exit":
		os.Exit(1)
	case "quit":
		os.Exit(0)
	case "flaky":
		if runtime.NumCPU() == 4 {
			t.Fail()
		}
	}
}
