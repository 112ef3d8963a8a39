#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# bundles.sh PROGRAM COMPILER: a bundle has each of the variant's files, or names it with its hash.
set -eu
# shellcheck source=tests/script/experiment/common.sh
. "$(dirname "$0")/common.sh"
requires git cmake objcopy

# list HEADING FILE: the rows below that heading.
list() { sed -n "/^$1/,/^\([^ ]\|\$\)/s/^  //p" "$2"; }

test_case "the files of an adapter, also those that it reads late"
mkdir author library reviewer
mv adapter.py raft.py failover.lua author
echo 'X = 1' >library/outside.py
export PYTHONPATH="$work/library"
cd author
echo 1 | tee 'late file' unread .token private >/dev/null
chmod 600 private
sed -i 's/^        self.extend(NOOP, None)/&; import outside; [open(name).read() for name in sys.argv[1:]]/' raft.py
sweeps 0 held failover.lua --seeds 1 -o paper --core "$adapter 'late file' .token private"
hash=$(sha256sum <raft.py | cut -c 1-64)
has "\"raft.py\": \"$hash\"" paper/failover.origin.json
slow_elections
gives 0 written bundle paper
tar -xzf paper.tar.gz -C ../reviewer
for file in out ../reviewer/paper/README; do
    is "what $file says is missing" "$(sha256sum .token private "$(realpath ../library/outside.py)")" "$(list 'Missing, ' $file)"
    has "$hash  raft.py" $file
done
has /usr/bin/python3 ../reviewer/paper/README

test_case "the bundle has the version that ran, and a reviewer needs no other"
gives 1 '0 matched' verify paper.tar.gz --jobs 1 --core "$adapter"
cd ../reviewer/paper/scripts
is "the packed files" "adapter.py failover.lua late file raft.py" "$(find . -type f -printf '%P\n' | sort | paste -s -d ' ')"
gives 0 '2 matched; all tables matched' verify .. --jobs 1 --core "$adapter 'late file'"
cd "$work"

test_case "an adapter that cannot be watched still runs"
if grep -q '^NoNewPrivs:.0' /proc/self/status; then
    echo 'grep -q "^NoNewPrivs:.0" /proc/self/status && exec /usr/bin/python3 -S author/raft.py' >launcher.sh
    sweeps 0 held author/failover.lua --seeds 1 -o unwatched --core 'exec:sh launcher.sh'
    gives 0 'Missing: the files of this core' bundle unwatched
fi

# stamp TREE PROGRAM
stamp() {
    cp "$original" "$2"
    cmake -D SOURCE="$work/$1" -D PROGRAM="$work/$2" -D OBJCOPY=objcopy -D FILE="$work/stamp" -P "$root/sim/cmd/commit.cmake"
}
# bundles_source PATTERN: stamps a copy of the program with the tree `source`, and unpacks a bundle of its runs as `built`.
original=$faultline faultline=$work/stamped
bundles_source() {
    rm -rf built built.tar.gz
    stamp source stamped
    sweeps 0 held author/failover.lua --seeds 1 -o built
    gives 0 "$1" bundle built
    tar -xzf built.tar.gz
}
commit() { git -C "$1" add . && git -C "$1" -c user.name=a -c user.email=a@example.org commit -q -m change; }

test_case "a build outside git names the files of its core"
mkdir -p source/sim/cmd source/core
: >source/sim/cmd/archived
printf 'int a;\n\n' | tee source/core/edited.c source/core/committed.c >source/core/deleted.c
bundles_source 'built outside git'
has "$(cd source && sha256sum core/edited.c)" built/README

test_case "a clean build has nothing to add"
mv source published
git -C published init -q
commit published
git clone -q published source
bundles_source written
lacks 'Missing\|Packed'

test_case "the patch turns the published commit into the changed core"
echo 'int b;' >>source/core/committed.c
echo 'int d;' >source/core/added.c
commit source
# shellcheck disable=SC2016
sed -i '1s/.*/char *a[] = {"é;${x}\\n@y@"};/' source/core/edited.c
echo 'int c;' >'source/core/new file.c'
rm source/core/deleted.c
bundles_source 'Packed: the changes to Faultline'
git -C published apply "$work/built/faultline-$(git -C published rev-parse HEAD).patch"
diff -r published/core source/core || fail "the patch is incomplete"
command_gives 0 'reused 2 runs' "$original" sweep author/failover.lua --seeds 1 --tables -o built

test_case "the README names the published commit, and the reviewer's build is the same variant"
base=$(git -C published rev-parse HEAD)
has "git checkout $base" built/README
stamp published patched
variant=$("$faultline" version -v | grep -o 'variant [0-9a-f]*')
command_gives 0 "$variant" ./patched version -v

test_case "verify blames the patch only if it differs"
echo >>built/failover.csv
gives 0 written bundle built -o altered.tar.gz
command_gives 1 "made by .*$variant" ./patched verify altered.tar.gz --jobs 1
lacks patches
echo 'int e;' >>published/core/edited.c
stamp published patched
command_gives 1 'the patches of the two builds differ' ./patched verify altered.tar.gz --jobs 1
has "git apply BUNDLE/faultline-$base.patch"

test_case "a sweep says that the build differs"
echo >>patched
command_gives 0 'reused 0 runs: the build of Faultline' ./patched sweep author/failover.lua --seeds 1 --tables -o built

test_case "changes that are too large are named"
seq 30000 >source/core/edited.c
bundles_source 'Missing: the changes to Faultline'
has "$(cd source && sha256sum core/edited.c)"
finish
