#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# arm64.sh PROGRAM FOLDER: cross-compile an optimised program for arm64 in FOLDER, beside scenarios/. Under qemu,
# it must give PROGRAM's results for the built-in core, an adapter, `check` and reports. Needs a Debian mirror.
set -eu
source=$(realpath -e "$(dirname "$0")/../../..")
folder=$(realpath -m "$2")
# shellcheck source=tests/helpers.sh
. "$source/tests/helpers.sh"
system=$folder/system
libraries=$system/usr/lib/aarch64-linux-gnu

# Unpacks the arm64 libraries with package lists of their own, so that the host's stay as they are.
unpack_libraries() {
    mkdir -p lists/partial cache/archives/partial tree/usr/lib "$folder"
    ln -s usr/lib tree/lib
    set -- apt-get -qq -y -o APT::Architecture=arm64 -o APT::Architectures=arm64 -o "Dir::State::Lists=$work/lists" \
        -o "Dir::Cache=$work/cache" -o Dir::State::status=/dev/null -o Debug::NoLocking=1 -o "APT::Sandbox::User=$(id -un)"
    "$@" update
    "$@" install --download-only --no-install-recommends libc6-dev liblua5.4-dev libmimalloc-dev \
        libsqlite3-dev libjansson-dev libedit-dev libzstd-dev zlib1g-dev libnghttp2-dev libprotobuf-c-dev libseccomp-dev \
        libarchive-dev libyaml-dev libdw-dev libssl-dev build-essential
    for package in cache/archives/*.deb; do
        dpkg-deb --fsys-tarfile "$package" | tar -x --keep-directory-symlink -C tree
    done
    find tree -lname '/*' | while read -r link; do ln -sfn "$system$(readlink "$link")" "$link"; done
    mv tree "$system"
}

[ -d "$system" ] || unpack_libraries
# Debian 12's cross gcc is too old for this project, and clang compiles for any target.
target=aarch64-linux-gnu
PKG_CONFIG_SYSROOT_DIR=$system PKG_CONFIG_LIBDIR=$libraries/pkgconfig:$system/usr/share/pkgconfig \
    cmake -G Ninja -S "$source" -B "$folder" -DCMAKE_BUILD_TYPE=Release -DBUILD_TESTING=OFF -DFAULTLINE_UNITY_BUILD=ON \
    -DCMAKE_SYSTEM_NAME=Linux -DCMAKE_SYSTEM_PROCESSOR=aarch64 -DCMAKE_SYSROOT="$system" \
    -DCMAKE_C_COMPILER=clang-22 -DCMAKE_CXX_COMPILER=clang++-22 -DCMAKE_LINKER_TYPE=LLD \
    -DCMAKE_C_COMPILER_TARGET=$target -DCMAKE_CXX_COMPILER_TARGET=$target \
    -DCMAKE_FIND_ROOT_PATH_MODE_PROGRAM=NEVER -DCMAKE_CROSSCOMPILING_EMULATOR="qemu-aarch64;-L;$system"
cmake --build "$folder" --target faultline -j "$(nproc)"

mkdir native arm64
printf '#!/bin/sh\nexec qemu-aarch64 -L "%s" "%s" "$@"\n' "$system" "$folder/faultline" >arm64/faultline
chmod +x arm64/faultline
ln -s "$faultline" native/faultline

# on_both STATUS ARGUMENT…: both programs exit with STATUS, and print the same.
on_both() {
    expected=$1
    shift
    for side in native arm64; do
        status=0
        (cd $side && ./faultline "$@" >printed) || status=$?
        is "the status on $side" "$expected" "$status"
    done
    diff native/printed arm64/printed >out || fail "faultline $*: the output differs"
}

test_case "the built-in core"
on_both 0 run "$source/scenarios/failures/leader.lua" "$source/scenarios/failures/rebootstrap.lua" \
    "$source/scenarios/swarm/everything.lua" --seeds 2 -v --db runs.db
has 'digest [0-9a-f]' arm64/printed

test_case "a report of the other architecture's results"
(cd native && ./faultline report ../arm64/runs.db -o report.xml)
(cd arm64 && ./faultline report ../native/runs.db -o report.xml)
sed -Ei 's/(GNU|Clang) [0-9]+\.[0-9.]+/COMPILER/g; s/ -flto//g' native/report.xml arm64/report.xml
cmp native/report.xml arm64/report.xml || fail "the reports differ in more than the compiler and its options"

test_case "an adapter"
adapter=$source/scenarios/cores/tutorial/snapshots.c
mkdir -p include/faultline
cp "$source/sim/world/guest/core.h" include/faultline
gcc -O2 -shared -fPIC -Iinclude "$adapter" -o native/core.so
clang-22 --target=$target --sysroot="$system" -fuse-ld=lld -O2 -shared -fPIC -Iinclude "$adapter" -o arm64/core.so
on_both 0 run "$source/scenarios/cores/raft.lua" --core ./core.so --seeds 1 -v

test_case "a history with a stale read"
cat >history.edn <<'END'
{:process 0, :type :invoke, :f :write, :value 1}
{:process 0, :type :ok, :f :write, :value 1}
{:process 0, :type :invoke, :f :write, :value 2}
{:process 0, :type :ok, :f :write, :value 2}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value 1}
END
on_both 1 check ../history.edn --model cas-register

test_case "servers are refused"
faultline=$work/arm64/faultline
gives 2 'x86-64' fuzz --server etcd
gives 2 'x86-64' server --get etcd
gives 2 'x86-64' init --example app
gives 0 'leader.lua' init --example failures
finish
