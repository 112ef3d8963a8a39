#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# install.sh [--tests] [PACKAGE…]: install what building and running need and this machine lacks,
# from Debian's packages, and those named; with --tests also what the tests need. Says nothing and
# asks nobody when all is there. Without root it prints the line that an administrator can paste.
set -eu

wanted="gcc g++ cmake make ninja-build pkg-config liblua5.4-dev libmimalloc-dev libsqlite3-dev
libjansson-dev libzstd-dev zlib1g-dev libedit-dev
libnghttp2-dev libprotobuf-c-dev protobuf-c-compiler libseccomp-dev libarchive-dev libyaml-dev libdw-dev libssl-dev"
# Debian's gnuplot packages exclude each other, and any of them will do.
command -v gnuplot >/dev/null 2>&1 || wanted="$wanted gnuplot-nox"
for_tests="gdb tshark firefox-esr libcriterion-dev libpcg-cpp-dev libxml2-dev clang libclang-rt-dev clang-22 libclang-rt-22-dev lld-22 llvm-22 llvm patchelf git patch zstd perl python3
libyaml-libyaml-perl libxml2-utils sqlite3 chromium libraft-dev golang-go golang-etcd-server-dev
clang-format clang-tidy-22 lua-check shellcheck mypy umoci skopeo musl-tools mmdebstrap lcov python3-psycopg2 golang-github-lib-pq-dev curl jq unzip iproute2
openssl python3-pytest libgtest-dev cargo mkdocs python3-pygments librsvg2-bin python3-pandas python3-pil"
# Faultline builds and runs without these, and a test whose tool is missing is skipped.
optional="ninja-build gnuplot-nox $for_tests"
is_for_tests='' named=''
while [ $# -gt 0 ]; do
    case $1 in
    --tests) wanted="$wanted $for_tests" is_for_tests=yes ;;
    -*)
        echo "install: found $1, expected --tests or names of packages" >&2
        exit 2
        ;;
    *) wanted="$wanted $1" named="$named $1" ;;
    esac
    shift
done

# is_required PACKAGE: the test runner itself needs Python and Perl.
is_required() {
    case " $named python3 perl " in *" $1 "*) return 0 ;; esac
    for each in $optional; do
        [ "$each" != "$1" ] || return 1
    done
}

# is_present PACKAGE: look for what the package provides. Status 2: there is no test for it.
is_present() {
    case $1 in
    gcc) command -v "${CC:-cc}" ;;
    g++) command -v "${CXX:-c++}" ;;
    make) command -v make || command -v ninja ;;
    ninja-build) command -v ninja ;;
    cmake | pkg-config | patchelf) command -v "$1" ;;
    protobuf-c-compiler) command -v protoc-gen-c || command -v protoc-c ;;
    liblua5.4-dev) pkg-config lua5.4 || pkg-config lua-5.4 || pkg-config lua54 || pkg-config 'lua >= 5.4' 'lua < 5.5' ;;
    libmimalloc-dev) pkg-config mimalloc || echo '#include <mimalloc.h>' | "${CC:-cc}" -E - ;;
    libsqlite3-dev) pkg-config sqlite3 ;;
    libjansson-dev) pkg-config jansson ;;
    zlib1g-dev) pkg-config zlib ;;
    libyaml-dev) pkg-config yaml-0.1 ;;
    libedit-dev | libzstd-dev | libnghttp2-dev | libprotobuf-c-dev | libseccomp-dev | libarchive-dev | libdw-dev | libssl-dev)
        pkg-config "${1%-dev}"
        ;;
    *) command -v "$1" || return 2 ;;
    esac >/dev/null 2>&1 || return 1
}

# CMake may still find a library in a folder of the user's, so this only warns.
if ! command -v dpkg-query >/dev/null 2>&1 || ! command -v apt-get >/dev/null 2>&1; then
    missing='' unknown=''
    for package in $wanted; do
        is_present "$package" && status=0 || status=$?
        [ "$status" = 0 ] || is_required "$package" || status=2
        case $status in 1) missing="$missing $package" ;; 2) unknown="$unknown $package" ;; esac
    done
    if [ -n "$missing" ]; then
        echo "install: this system has no apt-get, and lacks the equivalents of these Debian packages:$missing" >&2
        echo "Install them with its package manager, or from conda-forge: scenarios/manual/start/install.md describes both." >&2
    fi
    [ -z "$unknown" ] || echo "install: without apt-get, these were not found, and only some features need them:$unknown" >&2
    exit 0
fi

# Libraries may come from elsewhere, such as conda. But root gets Debian's own tools for the tests, whose versions matter.
is_root=''
[ "$(id -u)" != 0 ] || is_root=yes
missing='' required='' count=0
for package in $wanted; do
    [ "$(dpkg-query -W -f='${db:Status-Status}' "$package" 2>/dev/null)" != installed ] || continue
    if [ "$is_root $is_for_tests" != "yes yes" ] && is_present "$package"; then
        continue
    fi
    missing="$missing $package"
    count=$((count + 1))
    ! is_required "$package" || required="$required $package"
done
[ -n "$missing" ] || exit 0

# has_sudo: a password needs a terminal.
has_sudo() {
    command -v sudo >/dev/null 2>&1 || return 1
    sudo -n true 2>/dev/null && return
    [ -t 0 ] && echo "install: sudo is needed for:$missing" >&2 && sudo -v
}

as_root="env"
if [ -z "$is_root" ]; then
    [ -n "$required$is_for_tests" ] || exit 0
    if has_sudo; then
        as_root="sudo env"
    elif [ -z "$required" ]; then
        echo "install: without root, the tests that need these packages are skipped:$missing" >&2
        exit 0
    else
        echo "install: installing $count missing packages requires root or sudo." >&2
        echo "scenarios/manual/start/install.md shows how to do without. An administrator can paste this line:" >&2
        echo "apt-get update && apt-get install -y --no-install-recommends$missing" >&2
        exit 2
    fi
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

# Other distributions with apt lack some of Debian's packages.
# shellcheck disable=SC2086
LC_ALL=C apt-cache policy $missing >"$log"
available=''
for package in $missing; do
    if is_required "$package" || grep -xF -A 2 "$package:" "$log" | grep -q 'Candidate: [0-9]'; then
        available="$available $package"
    else
        echo "install: this distribution has no $package, which only some features or tests need" >&2
    fi
done
# shellcheck disable=SC2086
get install --no-install-recommends $available
