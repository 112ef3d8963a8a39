# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Shared by the tests that run the CI job's script. Their first argument is the program.
here=$(cd "$(dirname "$0")" && pwd)
root=${here%/tests/*}
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
unset GITHUB_ACTIONS GITHUB_EVENT_NAME CI_PIPELINE_SOURCE
mkdir bin
ln -s "$faultline" bin/faultline
export XDG_CACHE_HOME="$work/cache" PATH="$work/bin:$PATH"

# job STATUS PATTERN ARGUMENT…
job() {
    wanted=$1 pattern=$2
    shift 2
    command_gives "$wanted" "$pattern" sh "$("$faultline" version --job-script)" "$@"
}

# night NUMBER STATUS PATTERN ARGUMENT…
night() {
    export FAULTLINE_NIGHT="$1"
    shift
    job "$@"
    unset FAULTLINE_NIGHT
}

# sharded COUNT STATUS PATTERN ARGUMENT…: the shards' own statuses are in the file `statuses`.
sharded() {
    shard_count=$1 merged_status=$2 merged_pattern=$3
    shift 3
    mkdir collected
    : >statuses
    for shard in $(seq "$shard_count"); do
        capture "$PWD/out" sh "$("$faultline" version --job-script)" --shard "$shard/$shard_count" "$@"
        echo "$status" >>statuses
        mv faultline-parts/* collected
    done
    rmdir faultline-parts
    mv collected faultline-parts
    job "$merged_status" "$merged_pattern" --merge
}

# project NAME: moves to a new project with an empty folder of scenarios.
project() {
    mkdir -p "$work/$1/scenarios"
    cd "$work/$1" || exit
}

# repeats STATUS PATTERN: runs the last command that the log offers.
repeats() {
    repetition=$(sed -n '/^repeat it with$/{n;p;}' out | tail -n 1)
    command_gives "$1" "$2" sh -c "${repetition:-false}"
}
