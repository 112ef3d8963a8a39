#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM CC
# runtimes.sh PROGRAM CC: real Go and Python crashes carry their message and frame. test_crash.c has the other
# runtimes' reports.
set -eu
# shellcheck source=tests/world/ending/on_kv.sh
. "$(dirname "$0")/on_kv.sh"

cat >main.go <<'END'
package main

import "time"

func apply() { panic("committed entry was truncated") }

func main() {
	time.Sleep(time.Second)
	apply()
}
END
go_build -o crash main.go
printf '#!/usr/bin/python3 -IS\nimport time\ntime.sleep(1)\nraise ValueError("port in use")\n' >crash.py
chmod +x crash.py
write_case 'sleep(5)'
both='d.ready = function() return true end; d.programs = { "./crash", "./crash.py", "/usr/bin/python3" }'
variant "$both; function d.start() return { 'crash' } end"
gives 1 '^  .scenario: .*] assertion: .*: panic: committed entry was truncated \[at main.apply\]$' run case.lua --server d.lua -v
variant "$both; function d.start() return { 'crash.py' } end"
gives 1 '^  .scenario: .*] assertion: .*: ValueError: port in use \[at crash.py:4\]$' run case.lua --server d.lua -v
finish
