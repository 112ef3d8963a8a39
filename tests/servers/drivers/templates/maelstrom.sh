#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# maelstrom.sh PROGRAM: nodes that speak Maelstrom's protocol.
set -eu
# shellcheck source=tests/servers/drivers/templates/common.sh
. "$(dirname "$0")/common.sh"

echo 'return { protocol = "maelstrom", start = "./node.py", cluster = { members = 2 }, tolerates = { crash = false } }' >d.lua

test_case "a node reads, writes and swaps, and its errors keep their meaning"
plays 0 'errors 20 (absent) and 22 (mismatch) count as observations' 'expect(cli:get("k") == nil); cli:put("k", "0")
  local unknown = 0
  for i = 1, 4 do
    local swap = { compare = { { "k", "value", "=", tostring(i - 1) } }, success = { { "put", "k", tostring(i) } } }
    if not cli:txn(swap) then unknown = unknown + 1 end
    expect(not cli:txn(swap).succeeded)
  end
  expect(unknown == 1 and cli:get("k") == "4")' --server-args unsure

test_case "a swap of an absent key reaches the node, and swaps that never succeed cannot pass"
create='cli:put("other", "v")
  local _ = cli:txn { compare = { { "other", "version", "=", 0 } }, success = { { "put", "other", "w" } } }
  local _ = cli:txn { compare = { { "k", "version", "=", 0 } }, success = { { "put", "k", "v" } } }'
plays 0 '1 held' "$create"
plays 1 'swapped a value that nobody wrote' "$create" --server-args creates
plays 3 "no swap or transaction of the scenario" "$create" --server-args no-swap
plays 1 'm. answered the last cas with .*"code": 10' 'c:audit { steps = { "serve" } }' --server-args no-swap

test_case "final probes do not make each other fail"
gives 0 '1 held' run blink.lua --server busy.lua --seeds 1 --jobs 1

test_case "a partition cuts a forwarded request"
plays 0 '1 held' 'cli:put("k", "v"); c:isolate(c[2]); expect(not c:client { endpoints = c[2], timeout = 1 }:put("k", "w"))'

test_case "messages are reordered singly, and arrive once"
gives 0 'm1 .*sends {.*"ping".*} to m2' replay case.lua --seed 1 -v --server d.lua --server-args pings
sed -n 's/.* ping \([0-9][0-9]*\)$/\1/p' out >order
is "the messages" "$(seq 0 19)" "$(sort -n order)"
[ "$(cat order)" != "$(seq 0 19)" ] || fail "they arrived in order"

test_case "a timeline has the messages that carry the write"
plays 1 'm2  *receives {"type": "replicate", .*} from m1' 'cli:put("k", "a"); sleep(1); cli:put("k", "b"); c:client { endpoints = c[2] }:get("k")' \
    --server-args stale
has 'not linearizable'

test_case "a line that is no message is a finding"
plays 1 'wrote a line that is no message: .hello from n[01]' '' --server-args chatty

test_case "services and other workloads are refused"
gives 2 'asks for the service "lin-kv"' fuzz --server maelstrom --server-binary ./node.py --server-args service
plays 2 'does not implement lin-kv' '' --server-args other
gives 2 'server-binary ./YOUR-NODE' fuzz --server maelstrom
finish
