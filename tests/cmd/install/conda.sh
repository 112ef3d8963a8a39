#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# conda.sh PROGRAM: an ordinary user builds an archive from scenarios/environment.yml.
# The archive runs on glibc 2.34, and gives PROGRAM's digests.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
requires micromamba git
[ "$(uname -m)" = x86_64 ] || skip "the environment is for x86-64"

export CONDA_PKGS_DIRS="$work/packages"
micromamba create --quiet --yes --prefix "$work/env" --file "$root/scenarios/environment.yml" >out 2>&1 || abort "no environment"
mkdir source
git -C "$root" ls-files -z | tar -c -C "$root" --null -T - | tar -x -C source

set -- env -i HOME="$work" CONDA_PREFIX="$work/env" PATH="$work/env/bin:/usr/bin:/bin"
if [ "$(id -u)" = 0 ]; then
    chown -R 65534 "$work"
    set -- setpriv --reuid 65534 --regid 65534 --clear-groups "$@"
fi

test_case "the build needs no root"
command_gives 0 ' 0 did not' "$@" sh source/scenarios/run.sh
command_gives 0 'needs glibc 2\.34 ' "$@" sh source/scenarios/archive.sh source/build faultline.tar.gz
tar -xzf faultline.tar.gz
has '^libjansson.*: licence in jansson' faultline/share/doc/faultline/licences/README

test_case "the archive needs only glibc 2.34, and gives the same digests"
mv env moved
glibc=$work/moved/x86_64-conda-linux-gnu/sysroot/lib64
command_gives 0 'version 2\.34' "$glibc/ld-linux-x86-64.so.2" --version
moved/bin/patchelf --set-interpreter "$glibc/ld-linux-x86-64.so.2" faultline/bin/faultline
cp -L "$glibc"/lib[cm].so.6 "$glibc/libdl.so.2" "$glibc/librt.so.1" "$glibc/libpthread.so.0" faultline/lib/faultline/
command_gives 0 '^4 passed, 0 failed' sh "$root/tests/determinism.sh" "$faultline" faultline/bin/faultline -- \
    "$root/scenarios/failures" "$root/scenarios/swarm/everything.lua" --seeds 1
finish
