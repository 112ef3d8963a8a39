#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# limited.sh COMMAND…: run a test in a fixed environment. The CPU time that it used goes to FAULTLINE_CPU_FILE.
set -eu
# The limit ends a process that loops for ever. Unlike a wall-clock timeout, it does not depend on machine load.
seconds=600
[ "${FAULTLINE_DEEP:-}" != 1 ] || seconds=6000
# ulimit -t is not POSIX, but dash and bash have it.
# shellcheck disable=SC3045
ulimit -t $seconds

cpu_file=${FAULTLINE_CPU_FILE:-}
# For mutants/measure.sh, each test records the conditions that it decides in a folder of its own.
if [ -n "$cpu_file" ] && [ -n "${FAULTLINE_BLOCKS:-}" ]; then
    FAULTLINE_BLOCKS=$FAULTLINE_BLOCKS/${cpu_file##*/}
    rm -rf "$FAULTLINE_BLOCKS" "$cpu_file"
    mkdir -p "$FAULTLINE_BLOCKS"
fi

# A test must behave in CI as it does on a developer's machine, so it sees only these variables.
for_tools="PATH HOME TMPDIR CONDA_PREFIX CC CXX CMAKE_C_COMPILER_LAUNCHER CMAKE_CXX_COMPILER_LAUNCHER GOCACHE CARGO_HOME RUSTUP_HOME JAVA_HOME"
for_downloads="http_proxy https_proxy no_proxy SSL_CERT_FILE SSL_CERT_DIR CURL_CA_BUNDLE"
for_tests="REWRITE RAFT_CONFORMANCE_SEED RAFT_RANDOM_LOUD FAULTLINE_LAW_SEED FAULTLINE_DEEP FAULTLINE_BLOCKS FAULTLINE_TEST_DATA FAULTLINE_COMPOSE_FILES
    FAULTLINE_MANIFESTS FAULTLINE_KUBERNETES FAULTLINE_ETCD FAULTLINE_ETCD_NEXT FAULTLINE_ETCD_VERSIONS FAULTLINE_ETCD_TLA
    FAULTLINE_TLC_CLASSPATH"
for name in $for_tools $for_downloads $for_tests; do
    eval "value=\${$name:-}"
    # shellcheck disable=SC2154 # The line above sets it.
    [ -z "$value" ] || set -- "$name=$value" "$@"
done
# No test may depend on the boots in the user's cache.
set -- env -i LANG=C.UTF-8 TERM=xterm PYTHONDONTWRITEBYTECODE=1 FAULTLINE_PROGRESS=0 FAULTLINE_BOOT_CACHE=0 "$@"

status=0
"$@" || status=$?
[ -z "$cpu_file" ] || times >"$cpu_file"
if [ "$status" != 0 ] && [ "$status" != 77 ] && [ -n "${FAULTLINE_LAW_SEED:-}" ]; then
    echo "generated inputs came from FAULTLINE_LAW_SEED=$FAULTLINE_LAW_SEED" >&2
fi
exit "$status"
