#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# storage.sh PROGRAM: results survive readers, second writers and a full disk.
# shellcheck source=tests/campaign/harness.sh
. "$(dirname "$0")/harness.sh"

mkfifo queries
for shared in 0 1; do
    export FAULTLINE_SHARED_FS=$shared
    rm -f x.db
    exits 0 faultline run param.lua --seeds 1 --db x.db
    faultline run two.lua --seeds 1000000 --jobs 1 --db x.db >log 2>&1 &
    campaign=$!
    await has_runs x.db.new
    [ "$shared" = 0 ] || [ ! -e x.db.new-wal ] || abort "found a WAL file on a shared file system"
    for second in "run param.lua --db ./x.db" "run --db x.db --resume" "merge other.db -o x.db"; do
        # shellcheck disable=SC2086 # The words of a command.
        exits 2 faultline $second
        says "in use by another faultline process"
    done
    exits 3 faultline report x.db -o stale.json

    # This reader keeps a transaction open until the campaign has ended.
    sqlite3 -cmd ".timeout 60000" x.db.new <queries >"count-$shared" &
    reader=$!
    exec 3>queries
    echo "BEGIN; SELECT count(*) FROM run;" >&3
    await test -s "count-$shared"
    stop 3
    equal "x.db x.db.earlier-1" "$(echo x.db*)"
    rm x.db.earlier-1
    exec 3>&-
    wait "$reader"
    equal "ok delete" "$(sqlite3 x.db 'PRAGMA integrity_check; PRAGMA journal_mode' | xargs)"
    says "($(sqlite3 x.db 'SELECT count(*) FROM run') run" log
done
unset FAULTLINE_SHARED_FS

# full BLOCKS WORD…: a file size limit stands in for a full disk, which only root could mount.
full() {
    blocks=$1
    shift
    # shellcheck disable=SC2016 # Expanded by the inner shell.
    exits 3 sh -c 'ulimit -f "$0" && exec faultline "$@"' "$blocks" "$@"
    says "the disk is full"
}
full 8 run param.lua --seeds 100000000 --db a.db
full 8 merge x.db -o b.db
full 8 sweep experiment.lua --seeds 100000000 --tables -o c
full 8 replay param.lua --seed 1 --html d.html
full 300 run param.lua --seeds 100000000 --jobs 1 --db e.db
exits 3 faultline replay param.lua --seed 1 --trace /dev/full
says "the disk is full"

# A damaged file is not read as a shorter campaign.
exits 1 faultline run param.lua --seeds 3 --param good=0 --db damaged.db
page=$(sqlite3 damaged.db "SELECT rootpage - 1 FROM sqlite_schema WHERE name = 'run'")
dd if=/dev/zero of=damaged.db bs=4096 seek="$page" count=1 conv=notrunc 2>/dev/null
exits 2 faultline report damaged.db -o damaged.json
exits 2 faultline merge damaged.db -o f.db
finish
