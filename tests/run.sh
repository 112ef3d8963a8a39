#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Build once and test the product, or run the named steps of README.md; --deep runs all, at length.
# Ends with "N passed, N failed, N skipped".
# shellcheck disable=SC2317 # Steps are called by name.
set -eu
cd "$(dirname "$0")/.."
all="tests extended scenarios lint clang fuzz determinism sanitizers mutants cluster machines conda arm64"

usage() {
    echo "usage: sh tests/run.sh [--quick|--deep] [--lto] [--jobs N] [STEP…]" >&2
    echo "steps: $all" >&2
    exit 2
}
jobs=$(nproc) steps='' default=tests is_release=''
while [ $# -gt 0 ]; do
    case $1 in
    --deep) export FAULTLINE_DEEP=1 && default=$all is_release=yes ;;
    --quick) default=tests ;;
    --lto) is_release=yes ;;
    --jobs)
        case ${2:-} in '' | 0 | *[!0-9]*) usage ;; esac
        jobs=$2
        shift
        ;;
    *)
        case " $all " in *" $1 "*) steps="$steps $1" ;; *) usage ;; esac
        ;;
    esac
    shift
done
steps=${steps:- $default}
# On its own, the step `tests` shares the quick build of scenarios/run.sh. Other steps need a release build.
[ "$steps" = " tests" ] || is_release=yes

unset CI GITHUB_ACTIONS GITHUB_STEP_SUMMARY # What tests run is not this job's.
sh scenarios/install.sh --tests
# Without root, apt may have no package lists. Tests then use FAULTLINE_ETCD, or are skipped.
if ! sh scenarios/servers/download.sh etcd && [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then
    exit 2
fi
# shellcheck source=tests/harness/environment.sh
. tests/harness/environment.sh
logs=build-tests/run
# shellcheck source=tests/harness/tally.sh
. tests/harness/tally.sh
# shellcheck source=tests/harness/changes.sh
. tests/harness/changes.sh

is_deep() { [ "${FAULTLINE_DEEP:-}" = 1 ]; }

# compile FOLDER TARGET gcc|clang CMAKE-OPTION…
compile() {
    folder=$1 target=$2 cc=$3 cxx=g++
    [ "$cc" = gcc ] || cxx=clang++
    shift 3
    # CMake reads the launcher from the environment only when it creates a folder, so pass it on.
    CMAKE_GENERATOR=${CMAKE_GENERATOR:-Ninja} cmake -S . -B "$folder" -DFAULTLINE_UNITY_BUILD=ON \
        -DCMAKE_C_COMPILER="$cc" -DCMAKE_C_COMPILER_LAUNCHER="${CMAKE_C_COMPILER_LAUNCHER:-}" \
        -DCMAKE_CXX_COMPILER="$cxx" -DCMAKE_CXX_COMPILER_LAUNCHER="${CMAKE_CXX_COMPILER_LAUNCHER:-}" "$@" &&
        cmake --build "$folder" -j "$jobs" --target "$target"
}

# build FOLDER …: compile, once for all steps that need the folder.
built='' broken=''
build() {
    case "$built " in *" $1 "*) return 0 ;; esac
    case "$broken " in *" $1 "*) return 1 ;; esac
    if check "$1" compile "$@"; then
        built="$built $1"
    else
        broken="$broken $1"
        return 1
    fi
}

release() { build build-tests all gcc -DCMAKE_BUILD_TYPE=Release -DCMAKE_COMPILE_WARNING_AS_ERROR=ON; }

# The commit's tree, which a rebase or a new message does not change. Outside a checkout, a hash of the sources.
sample_key() {
    [ -e .git ] && git rev-parse -q --verify 'HEAD^{tree}' 2>/dev/null && return
    find core sim -name '*.c' | LC_ALL=C sort | xargs cat | sha1sum | cut -d ' ' -f 1
}

# The laws meet other generated inputs on each commit. harness/limited.sh prints this seed after a failure.
export FAULTLINE_LAW_SEED="${FAULTLINE_LAW_SEED:-$((0x$(sample_key | cut -c 1-7) + 1))}"

# run_sample FOLDER extended|sanitized: run the tests that places.csv, the changes and the commit choose.
run_sample() {
    sample=$(changed_files "${FAULTLINE_BASE:-}" | grep -v '/README\.md$' |
        python3 -B tests/selection/sample.py "$1" "$(sample_key)" "$2") || return
    run_ctest "$1" -j "$jobs" -R "$sample"
}

step_tests() {
    if [ -n "$is_release" ]; then
        release && check tests run_ctest build-tests -j "$jobs" -LE extended
    else
        check build env FAULTLINE_BUILD="$PWD/build" sh scenarios/build.sh --tests &&
            check tests run_ctest build -j "$jobs" -LE extended
    fi
}

step_extended() {
    release || return
    if is_deep; then
        check extended run_ctest build-tests -j "$jobs" -L extended
    else
        check extended run_sample build-tests extended
    fi
}

step_scenarios() {
    release || return
    is_deep || set -- --shard "$((0x$(sample_key | cut -c 1) % 4 + 1))/4"
    check scenarios build-tests/faultline run scenarios/hazards tests/core/hazards tests/core/regressions --jobs "$jobs" -q "$@"
    check first-run build-tests/faultline run scenarios/failures --param quick=true --jobs "$jobs" -q
    ! is_deep || check failures build-tests/faultline run scenarios/failures --jobs "$jobs" -q
    is_deep || set -- --seeds 250
    check swarm build-tests/faultline run scenarios/swarm --jobs "$jobs" -q "$@"
    check operators build-tests/faultline run scenarios/swarm/everything.lua --param profile=operators \
        --jobs "$jobs" -q "$@"
}

step_lint() { check lint sh tests/lint.sh "$jobs"; }

# One build serves clang's warnings, the sanitizers, libFuzzer and the determinism step, for which it sets uninitialised
# variables to a pattern. It is unoptimised, but for the code in which runs spend their time.
step_clang() {
    # GNU ld needs a second for each of the 60 programs with the sanitizers' runtime.
    link_flags=''
    ! command -v ld.lld >/dev/null || link_flags=-fuse-ld=lld

    build build-clang all clang -DCMAKE_BUILD_TYPE=Debug -DCMAKE_COMPILE_WARNING_AS_ERROR=ON -DCMAKE_EXE_LINKER_FLAGS="$link_flags" \
        -DCMAKE_C_FLAGS_DEBUG='-g1 -ftrivial-auto-var-init=pattern' -DCMAKE_CXX_FLAGS_DEBUG=-O2 \
        -DFAULTLINE_SANITIZE=address,undefined -DFAULTLINE_EDIT_BUILD=ON
}

step_fuzz() {
    step_clang && check build-fuzzers cmake --build build-clang -j "$jobs" --target fuzz || return
    is_deep && runs=2000000 || runs=100000
    for fuzzer in raft_fuzz wire_fuzz; do
        check $fuzzer "build-clang/tests/$fuzzer" -runs="$runs" -seed=1
    done
}

# build.sh falls back to a plain build if the profile changes a digest; here that is a failure.
profile_guided() {
    rm -rf build-pgo
    FAULTLINE_BUILD=build-pgo CC=gcc CXX=g++ sh scenarios/build.sh --pgo && grep -x use build-pgo/profile
}

step_determinism() {
    release && step_clang || return
    set -- build-tests/faultline build-clang/faultline
    selection="--seeds 1 --shard $((0x$(sample_key | cut -c 2) % 2 + 1))/2"
    if is_deep; then
        build build-debug faultline gcc -DCMAKE_BUILD_TYPE=Debug -DCMAKE_C_FLAGS=-ftrivial-auto-var-init=pattern &&
            build build-clang-release all clang -DCMAKE_BUILD_TYPE=Release -DCMAKE_COMPILE_WARNING_AS_ERROR=ON &&
            check build-pgo profile_guided || return
        set -- "$@" build-debug/faultline build-clang-release/faultline build-pgo/faultline
        selection="--seeds 20"
    fi
    # shellcheck disable=SC2086 # The options are separate words.
    check determinism sh tests/determinism.sh "$@" -- scenarios/failures scenarios/hazards tests/core/hazards $selection
}

step_sanitizers() {
    step_clang || return
    if ! is_deep; then
        check sanitizers run_sample build-clang sanitized
        return
    fi
    left_out='mutant|determinism|layering|unsanitized'
    check sanitizers run_ctest build-clang -j "$jobs" -LE "$left_out|sanitized_by_gcc"
    check sanitized-core python3 -B tests/mutants/sanitized_core.py build-clang build-mutants/sanitized 300

    # gcc also checks for pointer overflow.
    build build-sanitized all gcc -DCMAKE_BUILD_TYPE=Debug -DFAULTLINE_SANITIZE=address,undefined -DFAULTLINE_EDIT_BUILD=ON &&
        check sanitizers-gcc run_ctest build-sanitized -j "$jobs" -LE "$left_out"
}

step_mutants() {
    release || return
    if is_deep; then
        set -- --record "$logs/detections.txt"
    else
        set -- --quick --random 27 --key "$(sample_key)"
        echo "    sample of mutants: $*"
    fi
    check mutants sh tests/mutants/run.sh --build build-tests --jobs "$jobs" "$@"
    ! is_deep || check mutant-scores sh tests/mutants/run.sh --build build-tests --score --key "$(sample_key)"
}

step_cluster() {
    release || return
    command -v npm >/dev/null 2>&1 && node= || node="nodejs npm" # Debian's packages conflict with other builds.
    # shellcheck disable=SC2086
    check install-cluster sh scenarios/install.sh slurmctld slurmd slurm-client iproute2 $node || return
    check slurm sh tests/ci/slurm.sh build-tests/faultline
    check kubernetes sh tests/ci/kubernetes.sh scenarios/ci/kubernetes.yml
}

step_machines() {
    release && check install-machines sh scenarios/install.sh debootstrap lintian || return
    check machines env "ROOT=$PWD/$logs/debian" sh tests/install/machine.sh
    check ci-jobs sh tests/ci/ci.sh build-tests/faultline "$PWD/$logs/debian/bookworm"
}

step_conda() { release && check conda sh tests/install/conda.sh build-tests/faultline; }

step_arm64() {
    release && check install-arm64 sh scenarios/install.sh g++-aarch64-linux-gnu qemu-user || return
    check arm64 sh tests/install/arm64.sh build-tests/faultline build-arm64
}

for step in $steps; do
    repeat="sh tests/run.sh ${FAULTLINE_DEEP:+--deep }${is_release:+--lto }$step"
    "step_$step" || true # check has counted any failure.
done
finish
