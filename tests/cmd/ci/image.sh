#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# test testing (unsanitized): PROGRAM testing
# image.sh PROGRAM [RELEASE]: the command in a red job's log repeats a failure on etcd that depends on timing, with the
# same digest. With RELEASE, it does so on that release of Debian, which has no etcd and another libc.
set -eu
[ "$(uname -m)" = x86_64 ] || { echo "skipped: servers need x86-64"; exit 77; }
release=${2:-}
# shellcheck source=tests/cmd/ci/common.sh
. "$(dirname "$0")/common.sh"
etcd=${FAULTLINE_ETCD:-$root/build/servers/etcd/usr/bin/etcd}
[ -x "$etcd" ] || skip "found no etcd"

project timing
cat >scenarios/read.lua <<'END'
scenario "a follower's local read sees the last write" { seeds = { server = 8 }, run = function(c)
  c:await_healthy()
  local writer, reader = c:client { endpoints = c:leader() }, c:client { endpoints = c:followers()[1] }
  reader:get("k")
  for round = 1, 6 do
    expect(writer:put("k", "v" .. round))
    expect(reader:get("k", { serializable = true }) == "v" .. round)
  end
end }
END
cp "$etcd" server
set -- --without fuzz,failures --server etcd --server-binary ./server --jobs 1 --fail-fast

# is_repeated: the output is that of the recorded failure. A replay with another digest would say so.
is_repeated() {
    has '^expect: scenarios/read.lua:7:'
    lacks 'differs\|warning'
}

test_case "a red job's command needs only its reports"
job 1 '^  faultline replay .* --digest .* --image faultline-report/image.tar.gz$' "$@"
mv server ../server
cp out job.log
repeats 1 ''
is_repeated

if [ -n "$release" ]; then
    test_case "it has the same digest on Debian $release"
    requires mmdebstrap
    [ "$(id -u)" = 0 ] || skip "needs root"
    # shellcheck source=tests/cmd/install/bare.sh
    . "$root/tests/cmd/install/bare.sh"
    # shellcheck disable=SC2016 # apt expands it.
    mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' 'Label: Debian' | head -n 1)
    mmdebstrap --quiet --variant=essential --aptopt="$(apt-config dump Acquire::Check-Valid-Until)" "$release" ../system "$mirror"
    if cmp -s ../system/usr/lib/x86_64-linux-gnu/libc.so.6 /usr/lib/x86_64-linux-gnu/libc.so.6; then skip "this host has the same libc"; fi

    # Faultline's own libraries come along, as in its archive. Its libc is that of the other system.
    mkdir -p ../system/opt/faultline
    cp "$faultline" ../system/usr/local/bin/faultline
    ldd "$faultline" | awk '$2 == "=>" && $1 !~ /^lib(c|m|resolv)\.so/ { print $3 }' | xargs cp -t ../system/opt/faultline
    repetition=$(sed -n '/^repeat it with$/{n;p;}' job.log | tail -n 1)
    command_gives 1 '' inside "$work/system" "cd /shared; LD_LIBRARY_PATH=/opt/faultline $repetition" "$PWD"
    is_repeated
    finish
fi

test_case "the image's libc is the one that runs"
mkdir unpacked
tar -xzf faultline-report/image.tar.gz -C unpacked
mkdir unpacked/root
for layer in unpacked/image-*; do tar -xf "$layer" -C unpacked/root; done
printf x >>"$(find unpacked/root -name libc.so.6)"
sed 's|--image .*|--image unpacked/root|' job.log >out
capture "$PWD/out" sh -c "$(sed -n '/^repeat it with$/{n;p;}' out | tail -n 1)"
has 'libc.so.6, from .*unpacked/root'

test_case "the merge of shards gives the image too, and a green job has none"
cp ../server server
sharded 2 1 ' --image faultline-report/image.tar.gz$' "$@"
rm server
repeats 1 ''
is_repeated
cp ../server server
echo 'scenario "green" { seeds = 1, run = function(c) expect(c:client():put("k", "v")) end }' >scenarios/read.lua
job 0 '^scenarios: passed' "$@"
is "the images" '' "$(find faultline-report -name 'image*')"

test_case "--save-image takes no folder with other files, and none of the user's mounts"
gives 2 'found other files' run scenarios --server etcd --server-binary ./server --save-image scenarios
gives 2 'expected --server' run scenarios --save-image saved
mkdir private
echo secret >private/key
echo 'scenario "app" { seeds = 1, run = function(c) expect(c:exec({ "cat", "/private/key" }) ~= nil) end }' >app.lua
gives 0 '1 held' run app.lua --server etcd --server-binary ./server --program cat --mount /private=private --save-image saved
cmp -s saved/usr/bin/cat /usr/bin/cat || fail "the image lacks the application's program"
is "the secrets" '' "$(find saved -name key)"
finish
