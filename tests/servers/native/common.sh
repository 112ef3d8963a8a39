# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Shared by the tests of --native, whose first argument is the program.
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../server/common.sh"
cp "$here"/*.lua .

# skip_unless_allowed: the host decides, not the program, so that a broken backend cannot skip its own tests.
skip_unless_allowed() {
    if ! unshare --user --map-root-user --net --pid --fork --mount-proc true 2>out; then
        echo "skipped: this host forbids user namespaces: $(head -n 1 out)"
        exit 77
    fi
    "$faultline" run refused.lua --scenario date --server etcd --server-binary "$etcd" --native >out 2>&1 || true
    if grep -e 'veth device: Operation not supported' -e 'seccomp filter: Invalid argument' out; then
        echo "skipped: this kernel lacks veth devices, or is older than 5.19"
        exit 77
    fi
}

# natively STATUS PATTERN ARGUMENT…: like `gives` with --native. It tries again if the host was too busy for a verdict.
natively() {
    expected=$1 pattern=$2
    shift 2
    for _ in 1 2 3 4 5; do
        capture "$PWD/out" "$faultline" "$@" --native
        if [ "$status" = "$expected" ] && grep -q -- "$pattern" out; then
            return
        elif ! grep -q 'the host was too busy' out; then
            fail "status $status, expected $expected and \"$pattern\""
            return
        fi
    done
    echo "skipped: this host is too busy for native runs"
    exit 77
}

on_native_etcd() { natively "$@" --server etcd --server-binary "$etcd"; }
