# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh disable=SC2154
# What tests/run.sh and .ci/run share: the packages, the builds and the seed of the laws. The caller sets $jobs and $logs.
unset CI GITHUB_ACTIONS GITHUB_STEP_SUMMARY # What tests run is not this job's.
sh scenarios/install.sh --tests
# Without root, apt may have no package lists. Tests then use FAULTLINE_ETCD, or are skipped.
if ! sh scenarios/servers/download.sh etcd && [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then
    exit 2
fi
# shellcheck source=tests/harness/environment.sh
. tests/harness/environment.sh
# shellcheck source=tests/harness/tally.sh
. tests/harness/tally.sh

is_deep() { [ "${FAULTLINE_DEEP:-}" = 1 ]; }

# Only a deep run draws new inputs for the laws. limited.sh prints this seed after a failure.
if is_deep; then
    export FAULTLINE_LAW_SEED="${FAULTLINE_LAW_SEED:-$(shuf -i 1-268435456 -n 1)}"
fi

# compile FOLDER TARGET gcc|clang CMAKE-OPTION…
compile() {
    build_folder=$1 target=$2 cc=$3 cxx=g++
    [ "$cc" = gcc ] || cxx=clang++-22 cc=clang-22
    shift 3
    # CMake reads the launcher from the environment only when it creates a folder, so pass it on.
    CMAKE_GENERATOR=${CMAKE_GENERATOR:-Ninja} cmake -S . -B "$build_folder" -DFAULTLINE_UNITY_BUILD=ON \
        -DCMAKE_C_COMPILER="$cc" -DCMAKE_C_COMPILER_LAUNCHER="${CMAKE_C_COMPILER_LAUNCHER:-}" \
        -DCMAKE_CXX_COMPILER="$cxx" -DCMAKE_CXX_COMPILER_LAUNCHER="${CMAKE_CXX_COMPILER_LAUNCHER:-}" "$@" &&
        cmake --build "$build_folder" -j "$jobs" --target "$target"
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
