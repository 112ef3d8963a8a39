#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# compaction_evidence.sh PROGRAM COMPILER: only a log that loses entries, or a snapshot on the wire, shows a compaction.
set -eu
# shellcheck source=tests/scenarios/swarm/programs/common.sh
. "$(dirname "$0")/common.sh"
"$2" -O1 -o store "$root/tests/scenarios/swarm/programs/store.c"
set -- fuzz swarm/snapshots.lua --jobs 1
advice="snapshots not tested: no compaction in 3000 writes; lower the server's threshold"

# catch_up OPTIONS STATUS PATTERN: the first seed of a cluster has a catch-up that nothing interrupts.
catch_up() { on "$@" replay swarm/snapshots.lua --seed 1; }

test_case "a side file does not hide a compaction, even under the same temporary name"
catch_up 'stream snapshot=200 side_file snapshot_not_loaded' 1 '^history: '
driver=store.lua
for log_and_seed in renamed:5 truncated:1 segments:1; do
    on "${log_and_seed%:*} counter cut_first" 1 '^\(history\|durability\): ' "$@" --seed "${log_and_seed#*:}"
done
on 'renamed counter' 0 'compaction [1-9]' "$@" --seeds 1

test_case "a side file is no compaction, and the seeds that need one do not count"
on 'renamed counter never' 0 "$advice" "$@" --seeds 6
has '(6 seeds, 5 do not apply)'
lacks 'compaction [0-9]* of'

test_case "a lower threshold is not advised if the compaction would stay invisible"
on 'in_place never' 0 'snapshots not tested: .*writes within its files' "$@" --seeds 1
lacks 'lower the'

test_case "in an unknown protocol, the size of a catch-up tells a snapshot from a large side file"
driver=driver.lua
catch_up 'stream scrambled keeps_file snapshot=50 snapshot_not_loaded' 1 '^history: '
lacks 'not tested'
on 'stream scrambled snapshot=0 side_file side_bytes=70000' 0 'snapshots not tested: .*saved a large file' "$@" --seeds 1

test_case "a snapshot on the wire shows a compaction in memory"
driver=memory.lua
on 'stream memory snapshot=50' 0 '1 held' "$@" --seeds 1
lacks 'not tested'
catch_up 'stream memory snapshot=50 snapshot_not_loaded' 1 '^history: '
finish
