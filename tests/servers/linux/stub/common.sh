# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh disable=SC2034,SC2154
# For the tests of this folder. They compare counts and digests, and never times.
speed=$root/tests/servers/linux/stub
cp "$speed"/*.lua .

# counts_stops STATUS PATTERN ARGUMENT…: as `gives`, and sets $stops. At a stop, both the server and Faultline wait once.
# A busy machine can only lower that count.
counts_stops() {
    wanted_status=$1 wanted_pattern=$2
    shift 2
    command_gives "$wanted_status" "$wanted_pattern" python3 -c 'import resource, subprocess, sys
status = subprocess.call(sys.argv[1:])
print("stops", resource.getrusage(resource.RUSAGE_CHILDREN).ru_nvcsw // 2)
sys.exit(status)' "$faultline" "$@"
    stops=$(sed -n 's/^stops //p' out)
}

# A parameter would enter the digest, so the scenarios get another hook.lua instead.
with_hook() { cp "$speed/hook.lua" .; }
without_hook() { echo 'return function() end' >hook.lua; }

has_fast_path() { grep -qw fsgsbase /proc/cpuinfo; }

# Prints each seed of runs.db with its verdict and digest.
list_runs() { sqlite3 runs.db 'SELECT scenario, seed, verdict, digest FROM run ORDER BY 1, 2'; }

# agrees_without_stub ARGUMENT…: the runs hold, and are the same if every call stops. Their scenario calls hook.lua.
agrees_without_stub() {
    rm -f runs.db
    without_hook
    gives 0 ' 0 did not' run "$@" --jobs 1 --db runs.db
    fast=$(list_runs)

    rm runs.db
    with_hook
    gives 0 ' 0 did not' run "$@" --jobs 1 --db runs.db --no-checkpoints
    is 'the runs in which every call stops' "$fast" "$(list_runs)"
}
