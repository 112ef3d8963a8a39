#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Run all tests: build with gcc and run ctest; again under sanitizers; with clang; compare
# digests across builds; hunt planted bugs. Ends with "N passed, N failed".
#
#   sh tests/run.sh [--deep] [--quick] [--jobs N]
#
# --deep hunts every planted bug and runs more seeds; --quick is gcc and ctest only.
set -eu
root=$(cd "$(dirname "$0")/.." && pwd)
cd "$root"
jobs=$(nproc) depth=usual
while [ $# -gt 0 ]; do
    case $1 in
    --deep) depth=deep ;;
    --quick) depth=quick ;;
    --jobs)
        jobs=${2:?"--jobs: found nothing behind it, expected a number"}
        shift
        ;;
    *)
        echo "tests/run.sh: found $1, expected --deep, --quick or --jobs N" >&2
        exit 2
        ;;
    esac
    shift
done

unset GITHUB_ACTIONS GITHUB_STEP_SUMMARY # What tests run is not this job's.
sh scenarios/install.sh --tests clang-format clang-tidy lua-check shellcheck libraft-dev # Linters read its header.
passed=0 failed=0
began=$(date +%s)

say() {
    printf '%5ds  %s\n' $(($(date +%s) - began)) "$1"
}

# step NAME LOG COMMAND…: one thing that passes or fails; its log is shown when it fails.
step() {
    name=$1 log=$2
    shift 2
    mkdir -p "$(dirname "$log")"
    if "$@" >"$log" 2>&1; then
        passed=$((passed + 1))
        say "ok    $name"
    else
        failed=$((failed + 1))
        say "FAIL  $name ($log)"
        grep -nE -A 4 'error|FAILED' "$log" | head -n 40 || tail -n 20 "$log"
        return 1
    fi
}

# Called by step.
# shellcheck disable=SC2317
configure_and_build() {
    folder=$1 target=$2
    shift 2
    cmake -S . -B "$folder" "$@" && cmake --build "$folder" -j "$jobs" --target "$target"
}

# counted NAME LOG COMMAND…: a suite that ends with its own counts, ctest's or ours.
counted() {
    name=$1 log=$2
    shift 2
    status=0
    "$@" >"$log" 2>&1 || status=$?
    bad=$(sed -n -e 's/.* \([0-9]*\) tests failed out of [0-9]*.*/\1/p' \
        -e 's/^[0-9]* passed, \([0-9]*\) failed$/\1/p' "$log" | tail -n 1)
    all=$(sed -n -e 's/.* tests failed out of \([0-9]*\).*/\1/p' "$log" | tail -n 1)
    good=$(sed -n 's/^\([0-9]*\) passed, [0-9]* failed$/\1/p' "$log" | tail -n 1)
    [ -z "$all" ] || good=$((all - bad))
    if [ -z "$bad" ] || { [ "$status" != 0 ] && [ "$bad" = 0 ]; }; then
        bad=1 good=${good:-0}
    fi
    passed=$((passed + good)) failed=$((failed + bad))
    if [ "$bad" = 0 ]; then
        say "ok    $name: $good passed"
    else
        say "FAIL  $name: $good passed, $bad failed ($log)"
        grep -E -A 12 'FAIL|Failed|\*\*\*|not caught' "$log" || tail -n 40 "$log"
    fi
}

finish() {
    echo "$passed passed, $failed failed"
    [ "$failed" = 0 ]
    exit
}

if ! step "gcc builds without a warning" build-tests/run/build.log configure_and_build build-tests all \
    -DCMAKE_COMPILE_WARNING_AS_ERROR=ON -DCMAKE_BUILD_TYPE=Release -DCMAKE_C_COMPILER=gcc -DCMAKE_CXX_COMPILER=g++; then
    finish
fi
counted "tests" build-tests/run/ctest.log ctest --test-dir build-tests -j "$jobs" --output-on-failure
[ "$depth" != quick ] || finish

# With as many seeds as each scenario asks for; the failures are run by scenarios/run.sh.
step "hazards, regressions and swarms hold" build-tests/run/shipped.log build-tests/faultline run \
    scenarios/hazards scenarios/regressions scenarios/swarm --jobs "$jobs" -q || true

step "new files are in shape" build-tests/run/lint.log sh tests/lint.sh "$jobs" || true

step "every header compiles alone" build-tests/run/headers.log \
    cmake --build build-tests -j "$jobs" --target all_verify_interface_header_sets || true

# Optimised, but not once more for each program while it is linked.
if step "clang builds without a warning" build-tests/run/clang.log configure_and_build build-clang all \
    -DCMAKE_COMPILE_WARNING_AS_ERROR=ON -DCMAKE_BUILD_TYPE=RelWithDebInfo -DCMAKE_C_FLAGS_RELWITHDEBINFO=-O2 \
    -DCMAKE_C_COMPILER=clang -DCMAKE_CXX_COMPILER=clang++; then
    others=build-clang/faultline
fi
# Any bytes at the doors of Raft and of the wire: a short run, a long one when deep.
[ "$depth" = deep ] && runs=2000000 || runs=100000
if step "clang builds the fuzzers" build-tests/run/fuzz-build.log cmake --build build-clang -j "$jobs" --target fuzz; then
    for fuzz in raft_fuzz wire_fuzz; do
        step "$fuzz takes anything" "build-tests/run/$fuzz.log" "build-clang/tests/$fuzz" -runs=$runs -seed=1 || true
    done
fi
# Unoptimised, and with every local variable filled with something else than zero.
if step "gcc builds without optimisation" build-tests/run/debug.log configure_and_build build-debug faultline \
    -DCMAKE_BUILD_TYPE=Debug -DBUILD_TESTING=OFF -DCMAKE_C_COMPILER=gcc -DCMAKE_CXX_COMPILER=g++ \
    -DCMAKE_C_FLAGS=-ftrivial-auto-var-init=pattern; then
    others="${others:-} build-debug/faultline"
fi
[ "$depth" = deep ] && seeds=20 || seeds=1
# The programs are words.
# shellcheck disable=SC2086
counted "one seed, one digest" build-tests/run/determinism.log sh tests/determinism.sh build-tests/faultline \
    ${others:-} -- scenarios/failures scenarios/hazards --seeds "$seeds"

# gcc's instrumentation makes it warn of what is not there, so warnings are none here.
if step "gcc builds with sanitizers" build-tests/run/sanitize.log configure_and_build build-sanitize all \
    -DCMAKE_BUILD_TYPE=Debug -DCMAKE_C_FLAGS=-O1 -DFAULTLINE_SANITIZE=address,undefined \
    -DCMAKE_C_COMPILER=gcc -DCMAKE_CXX_COMPILER=g++; then
    # What is left out is about figures and processes, not about memory, and takes long.
    counted "tests under sanitizers" build-tests/run/sanitize-ctest.log \
        ctest --test-dir build-sanitize -j "$jobs" --output-on-failure -LE 'mutant|determinism|layering' \
        -E '^(calibrate|claims|readme|links|resume|browser|shards|trend|shrink|sweep|teaching|cores_adapters|cores_installed)$'
fi

# Planted bugs: all of them, or the first of each kind by the letter of its name.
few=
if [ "$depth" != deep ]; then
    # shellcheck disable=SC2013
    for id in $(sed -n 's/^id: //p' tests/mutants/*/*.mutant | sort | awk '!seen[substr($1, 1, 1)]++'); do
        few="$few --only $id"
    done
fi
# shellcheck disable=SC2086
counted "planted bugs are caught" build-tests/run/mutants.log sh tests/mutants/run.sh --jobs "$jobs" $few
counted "the stock swarm finds planted bugs" build-tests/run/swarm.log \
    sh tests/mutants/run.sh --score --sample 3 --seeds 300 --jobs "$jobs"
if [ "$depth" = deep ]; then
    command -v npm >/dev/null 2>&1 && node= || node="nodejs npm" # Others than Debian's will do, and exclude these.
    # shellcheck disable=SC2086
    sh scenarios/install.sh debootstrap lintian slurmctld slurmd slurm-client iproute2 $node
    step "a campaign as Slurm's job array, one machine killed" build-tests/run/slurm.log \
        sh tests/slurm.sh build-tests/faultline || true
    step "the manifest for Kubernetes is one" build-tests/run/kubernetes.log \
        sh tests/kubernetes.sh scenarios/ci/kubernetes.yml || true
    bare=$root/build-tests/run/bare
    step "a bare Debian takes it, and lets it go" build-tests/run/machine.log \
        env "ROOT=$bare" sh tests/machine.sh build-tests || true
    step "the jobs for CI do their work there" build-tests/run/ci.log sh tests/ci.sh build-tests/faultline "$bare" || true
fi
finish
