#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# declarations.sh PROGRAM: stale reads and lost state are findings, until one line declares them.
set -eu
# shellcheck source=tests/servers/drivers/templates/common.sh
. "$(dirname "$0")/common.sh"

test_case "stale reads"
stale='cli:put("k", "a b"); sleep(1); c:isolate(c[1]); cli:put("k", "new"); expect(c:client { endpoints = c[1] }:get("k") == "a b")'
kv local-reads
plays 1 'add: stale_reads = true' "$stale"
has 'election  *writes resumed [12]\.[0-9]* s after'
kv local-reads 'stale_reads = true'
plays 0 '1 held' "$stale"

test_case "lost state"
restart='cli:put("k", "v"); for _, m in ipairs(c:members()) do m:crash(); m:restart() end'
kv memory
plays 1 'add: tolerates = { crash = false }' "$restart"
kv memory 'tolerates = { crash = false }'
plays 3 'needs a restart' "$restart"

test_case "a crashed member of such a server stays down"
plays 0 'left out a member that was down' 'expect(cli:put("k", "v")); c:leader():crash()'

test_case "another loss gets no such advice"
kv forgetful
plays 1 'found no value' 'cli:put("lost-key", "v"); c[1]:crash()'
lacks 'add: '
finish
