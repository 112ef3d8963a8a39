#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): ROOT
# layering.sh ROOT: includes point down. Each row below is a folder and what its files
# may include beside the folder itself; the longest folder that fits decides, or a file's own row. A trailing
# slash admits a folder with all below it. FOLDER/* admits its interface: the headers at its top that are not hidden.
# A single header is an exception, which must be in use.
#
#   base ← {raft, wal, kv, lease, wire} ← member, and base, wire ← client: modules of the
#   core know each other by their types.h only; disk.h and host.h are the two tables
#   through which a member sees its machine. The world is built on the core, judges see
#   the core and never the world, campaigns sit on scripts, reports on campaigns.
#
# Inside core/member includes point down as well: a file knows those of the floors below its
# own, and state.h with all that this one includes.
#
# A unit is one of the eight folders of sim, or a folder in `units` below. It is no part of the folder above it. Each has a
# README.md, whose paragraph "This folder may use …" names the folders of its rows.
set -eu
cd "$1"

# Only the encoder knows the stored names of evidence.
if grep -rnE 'stored_name' --include='*.c' sim reports |
    grep -vE '^sim/(check/evidence_names|campaign/evidence)\.c:'; then
    echo "found the stored form of evidence, expected the fields of sim/check/evidence.h"
    exit 1
fi

# A checker that asked the core what is allowed would accept the core's bugs. It may use the core's types, its decoders and
# its names of things.
core_functions=$(find core -name '*.h' \( ! -path 'core/base/*' -o -name status.h \) -exec cat {} + |
    grep -oE '\b[a-z]+_[a-z_0-9]+\(' | tr -d '(' | grep -vE '_(decode|text)$|^wire_(auth_read|flatten|flat_size)$' |
    grep -E '^(base_status|client|kv|lease|member|raft|wal|wire)_' | sort -u | paste -sd '|')
if grep -rnE "\\b($core_functions)\\(" --include='*.[ch]' sim/check; then
    echo "found a checker that calls the core, expected it to decide by itself"
    exit 1
fi

units=$(echo sim/*/ sim/servers/*/ sim/world/disk/ sim/world/guest/ sim/world/target/ sim/world/trace/ sim/explain/shrink/ \
    sim/cmd/bench/ sim/cmd/suites/)
grep -rE '^ *# *include "' --include='*.[ch]' --include='*.def' --include='*.cpp' core sim reports |
    sed 's|: *# *include "\([^"]*\)".*| \1|' | sort | awk -v readme=README.md \
    -v folders="$units" '
function allow(folder, list) {
    may[folder] = list
}
function hide(headers,    list, i) {
    for (i = split(headers, list, " "); i > 0; i--) {
        is_hidden[list[i]] = 1
    }
}
BEGIN {
    types = "core/raft/types.h core/kv/types.h"
    allow("core", "core/base/ core/raft/raft.h core/wire/wire.h " types)
    allow("core/library.h", "core/")
    allow("core/base", "")
    allow("core/raft", "core/base/ " types)
    allow("core/wal", "core/base/ core/disk.h " types)
    allow("core/kv", "core/base/ " types)
    allow("core/lease", "core/base/ " types)
    allow("core/wire", "core/base/ " types)
    allow("core/client", "core/base/ core/wire/ " types)
    allow("core/member", "core/base/ core/raft/ core/wal/ core/kv/ core/lease/ core/wire/ core/disk.h core/host.h")
    allow("sim/base", "core/base/alloc.h core/base/bytes.h core/base/hash.h core/base/sha256.h")
    allow("sim/check", "core/ sim/base/ sim/check/models/ sim/check/histories/linear.h sim/check/histories/witness.h")
    allow("sim/check/histories", "core/base/ sim/base/ sim/check/models/ sim/check/markup.h sim/check/table.h")
    allow("sim/check/models", "core/base/ sim/base/ sim/check/markup.h sim/check/table.h")
    allow("sim/world/disk", "core/base/ core/disk.h sim/base/")
    allow("sim/servers", "core/ sim/base/ sim/check/ sim/script/ sim/world/")
    allow("sim/servers/linux", "core/base/ sim/base/ sim/world/disk/*")
    allow("sim/servers/yaml", "sim/base/")
    allow("sim/servers/deployment", "sim/base/ sim/servers/deployment/")
    allow("sim/servers/deployment/compose", "sim/base/ sim/servers/yaml/")
    allow("sim/servers/deployment/kubernetes", "sim/base/ sim/servers/deployment/compose/")
    allow("sim/servers/image", "core/base/ sim/base/")
    allow("sim/servers/symbols", "core/base/ sim/base/")
    allow("sim/world/guest", "core/ sim/base/")
    allow("sim/world/trace", "core/ sim/base/ sim/world/options.h")
    allow("sim/world", "core/ sim/base/ sim/check/* sim/check/finding/ sim/check/models/ sim/world/disk/* sim/world/guest/ sim/world/trace/ sim/world/ending/rules/ " \
        "sim/check/client/final_reads.h sim/check/client/lease_host.h sim/check/client/other_clients.h sim/check/liveness/electability.h sim/check/raft/preconditions.h sim/check/workloads/operations.h sim/world/target/hooks.h sim/world/target/target.h")
    allow("sim/world/ending/rules", "core/ sim/base/ sim/check/check.h sim/check/id_sets.h sim/check/quorums.h sim/check/workloads/writes.h sim/world/options.h")
    allow("sim/world/target", "core/ sim/check/models/ sim/base/ sim/check/selection.h sim/world/guest/ sim/world/")
    allow("sim/servers/server", "core/ sim/base/ sim/check/* sim/check/finding/ sim/check/models/ sim/servers/deployment/* sim/world/disk/* sim/servers/image/* sim/servers/linux/* sim/script/ sim/servers/symbols/* sim/world/target/ sim/world/trace/* sim/world/ " \
        "sim/check/client/other_clients.h sim/check/workloads/writes.h sim/servers/debug/debug.h sim/servers/deployment/kubernetes/kubernetes.h sim/servers/linux/native/native.h sim/servers/linux/process/refused.h")
    allow("sim/servers/etcd", "core/ sim/base/ sim/check/* sim/world/disk/* sim/servers/linux/* sim/servers/server/ sim/world/target/ sim/world/ sim/servers/yaml/ " \
        "sim/check/client/initial_store.h sim/check/client/other_clients.h sim/check/raft/observed/rules.h sim/world/trace/listener.h")
    allow("sim/servers/drivers", "core/ sim/base/ sim/check/* sim/check/finding/ sim/script/ sim/servers/server/ sim/world/target/ sim/world/ " \
        "sim/campaign/claims.def sim/check/client/other_clients.h sim/check/client/register_backups.h sim/check/client/swap.h " \
        "sim/check/raft/observed/shown/shown.h sim/world/trace/details.h sim/world/trace/trail.h")
    allow("sim/servers/drivers/products.c", "sim/servers/drivers/ sim/servers/etcd/ sim/servers/server/")
    allow("sim/servers/cluster", "core/ sim/base/ sim/check/* sim/servers/etcd/ sim/servers/server/")
    allow("sim/cmd/suites", "core/ sim/base/ sim/campaign/ sim/check/finding/ sim/cmd/ sim/script/ sim/servers/server/ sim/servers/symbols/* sim/world/ sim/servers/debug/debug.h")
    allow("sim/servers/debug", "core/base/ sim/base/ sim/servers/linux/inspect.h sim/script/script.h sim/servers/server/ sim/servers/symbols/debugging.h")
    allow("sim/script", "core/ sim/base/ sim/check/* sim/check/finding/ sim/check/models/ sim/world/target/* sim/world/trace/* sim/world/ sim/check/client/last_lease.h " \
        "sim/check/client/register_backups.h")
    allow("sim/campaign", "core/ sim/base/ sim/check/* sim/check/finding/ sim/check/models/ sim/script/ sim/world/target/* sim/world/trace/* sim/world/")
    allow("sim/explain/shrink", "core/ sim/base/ sim/campaign/ sim/check/* sim/check/finding/ sim/script/ sim/world/target/* sim/world/trace/* sim/world/")
    allow("sim/explain", "core/ sim/base/ sim/campaign/ sim/check/* sim/script/ sim/world/target/*")
    allow("sim/cmd/bench", "core/ sim/")
    allow("sim/cmd", "core/ sim/ reports/")
    allow("reports", "core/ sim/")
    hide("sim/world/diagnosis/journal.h")
    hide("sim/check/consistency.h sim/check/markup.h sim/check/table.h sim/world/disk/strict_state.h sim/servers/image/folder_archive.h")
    hide("sim/servers/linux/backend.h sim/servers/linux/kernel.h sim/servers/symbols/go_table.h sim/world/trace/format.h")
    floor("self answers conf_change cluster commit_index renewal_streams")
    floor("contacts stores watches greeting database")
    floor("proposals")
    floor("alarm laggards membership handover change_check reads compactor")
    floor("comparison leave")
    floor("boot")
    floor("image changes lessor join founding")
    floor("snapshots backups discovery")
    floor("storage apply requests restart restore")
    floor("bootstrap check engine")
    floor("arrivals")
    floor("member")
    status = 0
}
function floor(names,    list, i) {
    floor_count++
    for (i = split(names, list, " "); i > 0; i--) {
        floors[stem_of(list[i])] = floor_count
    }
}
# What snapshot.c does for others is in snapshots.h, and so for backups.
function stem_of(path) {
    gsub(/^.*\/|s?(\.[ch])?$/, "", path)
    return path
}
function is_below(header, file) {
    header = stem_of(header)
    file = stem_of(file)
    # Reads confirm leases, and a lease that is confirmed is renewed.
    return header == file || floors[header] < floors[file] || (header == "lessor" && file == "read")
}
function folder_of(path) {
    while (!(path in may) && path ~ /\//) {
        sub(/\/[^\/]*$/, "", path)
    }
    return path
}
# The innermost unit of a path; outside sim, its first two names.
function unit_of(path,    list, names, i, unit) {
    for (i = split(folders, list, " "); i > 0; i--) {
        if (index(path "/", list[i]) == 1 && length(list[i]) > length(unit) + 1) {
            unit = substr(list[i], 1, length(list[i]) - 1)
        }
    }
    split(path, names, "/")
    return unit != "" ? unit : names[2] == "" ? names[1] : names[1] "/" names[2]
}
function fits(target, pattern) {
    if (pattern ~ /^sim\/./ && index(target, substr(pattern, 1, 8)) == 1 && unit_of(target) != unit_of(pattern)) {
        return 0
    }
    if (sub(/\*$/, "", pattern)) {
        return index(target, pattern) == 1 && substr(target, length(pattern) + 1) !~ /\// && !(target in is_hidden)
    }
    return pattern ~ /\/$/ ? index(target, pattern) == 1 : target == pattern
}
{
    folder = folder_of($1)
    good = folder_of($2) == folder
    # Targets implement the machines of a world, so they see its inside.
    is_friend = folder ~ /^sim\/(world\/target|servers\/server)$/ && $2 == "sim/world/inside.h"
    # Drivers and the debugger work on the machines of the server target.
    is_friend = is_friend || (folder ~ /^sim\/servers\/(cluster|debug|drivers|etcd)$/ && $2 == "sim/servers/server/state.h")
    # Drivers in Lua run in the sandbox of scenarios, and attach to containers.
    is_friend = is_friend || (folder == "sim/servers/drivers" && ($2 == "sim/script/state.h" || $2 == "sim/servers/server/containers/inside.h"))
    if (!good && !is_friend && $2 ~ /\/(state|inside)\.h$/) {
        printf "%s: found include \"%s\", expected no other folder to see the inside of that one\n", $1, $2
        status = 1
    }
    count = split(may[folder], patterns, " ")
    for (i = 1; i <= count; i++) {
        good = good || fits($2, patterns[i])
    }
    is_used[folder, $2] = 1
    # Rows that admit all of sim reach neither the commands nor the real servers.
    if (($2 ~ /^sim\/cmd\// && $1 !~ /^sim\/cmd\//) || ($2 ~ /^sim\/servers\// && $1 !~ /^sim\/(cmd|servers)\//) ||
        (folder_of($2) == "sim/cmd/suites" && folder != "sim/cmd/suites")) {
        good = 0
    }
    if ($2 !~ /\//) {
        printf "%s: found include \"%s\", expected a path from the root\n", $1, $2
        status = 1
    } else if (!good) {
        printf "%s: found include \"%s\", expected nothing above or beside %s\n", $1, $2, folder
        status = 1
    }
    seen++
}
$1 ~ /^core\/member\// && $2 ~ /^core\/member\// && $2 !~ /\/(state|member|engine|engine_work|cluster|snapshot|backup)\.h$/ {
    if (!(stem_of($1) in floors) || !(stem_of($2) in floors)) {
        printf "%s: found include \"%s\", expected a floor for both in tests/structure/layering.sh\n", $1, $2
        status = 1
    } else if (!is_below($2, $1)) {
        printf "%s: found include \"%s\", expected only those of floors below\n", $1, $2
        status = 1
    }
}
# Reduces each pattern of a unit to the unit that it admits.
function collect_allowed(folder, allowed,    row, patterns, names, i, unit) {
    for (row in may) {
        for (i = unit_of(row) "/" == folder ? split(may[row], patterns, " ") : 0; i > 0; i--) {
            unit = unit_of(patterns[i])
            if (unit "/" != folder) {
                allowed[unit] = 1
            }
        }
    }
    for (unit in allowed) {
        if (split(unit, names, "/") > 1 && names[1] in allowed) {
            delete allowed[unit]
        }
    }
}
function check_readme(folder,    page, line, text, is_inside, allowed, words, i, unit) {
    page = folder readme
    while ((getline line <page) > 0) {
        is_inside = line ~ /^This folder may use / || (is_inside && line != "")
        text = is_inside ? text " " line : text
    }
    if (text == "") {
        printf "%s: found no paragraph that begins with \"This folder may use\", expected one in each folder of sim\n", page
        status = 1
        return
    }
    collect_allowed(folder, allowed)
    for (i = split(text, words, "`") - 1; i > 0; i -= 2) {
        if (!(words[i] in allowed)) {
            printf "%s: found that it may use %s, expected only what tests/structure/layering.sh allows\n", page, words[i]
            status = 1
        }
        delete allowed[words[i]]
    }
    for (unit in allowed) {
        printf "%s: found no mention that it may use %s, expected all that tests/structure/layering.sh allows\n", page, unit
        status = 1
    }
}
function check_exceptions(row,    patterns, i) {
    for (i = split(may[row], patterns, " "); i > 0; i--) {
        if (patterns[i] ~ /^sim\/.*\.(h|def)$/ && !((row, patterns[i]) in is_used)) {
            printf "tests/structure/layering.sh: found no include of %s in %s, expected no exception for it\n", patterns[i], row
            status = 1
        }
    }
}
END {
    for (row in may) {
        check_exceptions(row)
    }
    for (i = split(folders, list, " "); i > 0; i--) {
        check_readme(list[i])
    }
    if (seen == 0) {
        print "layering: found no includes, expected some"
        status = 1
    }
    exit status
}'
