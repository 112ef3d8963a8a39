#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# variants.sh PROGRAM: etcd's catalogue names a bug whatever comes between its cause and the finding, and only that bug.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
cp "$here"/variants/*.lua "$root/scenarios/servers/etcd/common.lua" .
version=$("$etcd" --version | sed -n 's/^etcd Version: //p')

# is_named BUG FILE ARGUMENT…
is_named() {
    bug=$1
    shift
    on_etcd 0 "^  $bug: " run "$@" --known shipped --jobs 1
}

test_case "a start between a snapshot and the power loss"
on_etcd 1 'known bug #22340' run start-before-power-loss.lua --fail-fast --jobs 1
seed=$(sed -n 's/^scenario ".*", seed //p' out | head -n 1)
is_named '#22340' start-before-power-loss.lua --seed "$seed"
has '^    in that run, the bug damaged m[123] at '
lacks 'checking stopped'

# afterwards STATUS PATTERN CODE
afterwards() {
    sed "s/-- afterwards/$3/" start-before-power-loss.lua >later.lua
    on_etcd "$1" "$2" run later.lua --seed "$seed" --known shipped
}
test_case "what needs the damaged member follows from the bug"
for code in 'm:restart(); sleep(1*s)' 'expect(m.alive)' 'expect(c:client { endpoints = m }:put("k", "w"))' \
    'other:crash(); c:await_healthy()' 'other:crash(); sleep(5*s); print(c:leader().name)'; do
    afterwards 0 '^  #22340: ' "$code"
done
test_case "nothing else does"
afterwards 1 'expected false' 'expect(false)'
afterwards 1 'expected client:get' 'expect(client:get("k") == "w")'
afterwards 1 '^new findings' 'local images = {}\
    for _, o in ipairs(c:members()) do images[o.id] = o.alive and o:image() or nil end\
    client:put("k", "w")\
    for id in pairs(images) do c[id]:crash() end\
    for id, image in pairs(images) do c[id]:restart { image = image } end\
    sleep(5*s); client:get("k")'
has '\] \(durability\|history\|monotone\|completeness\): '

test_case "a hold in a function that the stream's sender calls"
case $version in
3.4.2[0-4]) is_named '#15220' sender-in-a-read.lua ;;
*) is_named queued-progress sender-in-a-read.lua ;;
esac

case $version in
3.4.*) ;; # It has no stored hashes, and its leader waits for its changes.
*)
    test_case "an election with the quorum that is two changes old"
    is_named two-additions election-two-changes-behind.lua
    echo 'commit: commit two changes behind' >commit.txt
    on_etcd 1 'campaign two changes behind' run election-two-changes-behind.lua --known commit.txt --jobs 1

    test_case "a hash that is compared two compactions later"
    is_named false-corruption-alarm late-hash.lua
    on_etcd 0 ' 1 held' run late-hash.lua --param keep_a_key=true
    ;;
esac

test_case "a former leader that has applied its first entry has not raced with its promotion"
mkdir -p bin scenarios/servers # A copy of the program takes this folder for its shipped catalogue.
cp "$faultline" bin/faultline
faultline=$work/bin/faultline
cp -r "$root/scenarios/servers/etcd" scenarios/servers
cp broken_demotion.lua scenarios/servers/etcd/known_bugs.lua
on_etcd 1 'known bug without' run former-leader.lua
lacks 'with-facts'
on_etcd 1 'resembles with-facts (cause not seen), without (cause not seen)' run former-leader.lua --param tenure=5
finish
