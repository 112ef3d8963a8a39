#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# install.sh [--tests] [PACKAGE…]: install what building and running need and this machine lacks,
# from Debian's packages, and those named; with --tests also what the tests need. Says nothing and
# asks nobody when all is there. Without root it prints the line that an administrator can paste.
set -eu

wanted="gcc g++ cmake make pkg-config liblua5.4-dev libpcg-cpp-dev libmimalloc-dev libsqlite3-dev
libjansson-dev libzstd-dev zlib1g-dev
libnghttp2-dev libprotobuf-c-dev protobuf-c-compiler libseccomp-dev libarchive-dev libyaml-dev libdw-dev libssl-dev"
# Debian's gnuplot packages exclude each other, and any of them will do.
command -v gnuplot >/dev/null 2>&1 || wanted="$wanted gnuplot-nox"
for_tests="gdb tshark libcriterion-dev libxml2-dev clang libclang-rt-dev llvm ninja-build git patch zstd perl python3
libyaml-libyaml-perl libxml2-utils sqlite3 chromium libraft-dev golang-go golang-etcd-server-dev
clang-format clang-tidy lua-check shellcheck mypy umoci skopeo musl-tools mmdebstrap lcov python3-psycopg2 golang-github-lib-pq-dev curl iproute2
openssl"
while [ $# -gt 0 ]; do
    case $1 in
    --tests) wanted="$wanted $for_tests" ;;
    -*)
        echo "install: found $1, expected --tests or names of packages" >&2
        exit 2
        ;;
    *) wanted="$wanted $1" ;;
    esac
    shift
done

if ! command -v dpkg-query >/dev/null 2>&1; then
    echo "install: this system has no dpkg; make sure that the equivalents of these Debian packages are installed:" >&2
    echo "$wanted" >&2
    exit 0
fi

missing=""
count=0
for package in $wanted; do
    status=$(dpkg-query -W -f='${db:Status-Status}' "$package" 2>/dev/null || true)
    if [ "$status" != installed ]; then
        missing="$missing $package"
        count=$((count + 1))
    fi
done
[ -n "$missing" ] || exit 0

as_root="env"
if [ "$(id -u)" != 0 ]; then
    # sudo that would ask needs somebody who answers.
    if ! command -v sudo >/dev/null 2>&1 || { ! [ -t 0 ] && ! sudo -n true 2>/dev/null; }; then
        echo "install: installing $count missing packages requires root or sudo." >&2
        echo "An administrator can paste this line:" >&2
        echo "apt-get update && apt-get install -y --no-install-recommends$missing" >&2
        exit 2
    fi
    as_root="sudo env"
fi

log=$(mktemp)
trap 'rm -f "$log"' EXIT
# Both lists are words of a command.
# shellcheck disable=SC2086
get() {
    $as_root DEBIAN_FRONTEND=noninteractive \
        apt-get -qq -y -o DPkg::Lock::Timeout=300 -o Acquire::Retries=3 "$@" >"$log" 2>&1 && return
    cat "$log" >&2
    echo "install: apt-get $1 failed" >&2
    exit 2
}
[ "$count" = 1 ] && packages=package || packages=packages
echo "installing $count $packages:$missing" >&2
get update
# shellcheck disable=SC2086
get install --no-install-recommends $missing
