#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM CC
# hashes.sh PROGRAM CC: the cache of hashes is used, and never hides a change.
set -eu
# shellcheck source=tests/campaign/timeline/common.sh
. "$(dirname "$0")/../../campaign/timeline/common.sh"
export CI=true # The console then has the whole replay line.

identifies_member() {
    on_member 1 violated run case.lua --json r.json
    has "sha256:$(sha256sum <member | cut -d ' ' -f 1)" r.json
    inputs=$(grep -o -- '--inputs .*' out)
}
entries() { stat -c '%n %y' cache/faultline/hashes/*; }

write_case 'sleep(1); expect(false)'
if stat -c %z member | grep -q '\.000000000'; then
    echo "skipped: the file system has whole seconds, so nothing is cached"
    exit 77
fi
sleep 3 # A file that has just changed is not cached.
identifies_member
first=$inputs stored=$(entries)
[ -n "$stored" ] || abort "nothing was cached"
identifies_member
is "the inputs, from the cache" "$first" "$inputs"
is "the cache after a second command" "$stored" "$(entries)"

for entry in cache/faultline/hashes/*; do
    printf damage | dd of="$entry" conv=notrunc 2>/dev/null
done
identifies_member
is "the inputs, after damage to the cache" "$first" "$inputs"

# The same inode, size and modification time, but another byte.
cp -p member before
printf P | dd of=member bs=1 conv=notrunc seek="$(grep -abo padding member | head -n 1 | cut -d : -f 1)" 2>/dev/null
touch -r before member
sleep 3
identifies_member
[ "$inputs" != "$first" ] || fail "the inputs do not show the change"

rm -r cache
: >cache # No folder can be made there.
identifies_member
finish
