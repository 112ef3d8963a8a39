#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# boot_cache.sh PROGRAM COMPILER: a first boot is paid for once, and its cache changes no result.
set -eu
# shellcheck source=tests/servers/drivers/templates/common.sh
. "$(dirname "$0")/common.sh"
export XDG_CACHE_HOME="$work/cache"
entries=$XDG_CACHE_HOME/faultline/boots

# The folder is outside the driver's identity, so only the boot's own reads can show a change.
mkdir -p host/listed
echo first >host/word
touch host/tool
ln -s here host/link
reader() {
    short ./reader.py ':7000 PUT {key} {value}' ':7000 GET {key}' \
        "cluster = { members = 1 }, tolerates = { crash = false }, mounts = { ['/host'] = '$work/host' }, ${1:-}"
}
reader
echo 'scenario "case" { seeds = 1, run = function(c) c:await_healthy(); expect(c:client {}:put("a", "1")) end }' >case.lua

# With so short an interval, each boot that runs shows its progress.
boots() {
    FAULTLINE_PROGRESS=0.000001 gives 0 "stored  *.STORED $1.$" run case.lua --jobs 1 --server d.lua ${2:+"$2"}
    has '^progress: learning from a boot: [0-9]* simulated s in [0-9]* s$'
}
recalls() {
    FAULTLINE_PROGRESS=0.000001 gives 0 "stored  *.STORED $1.$" run case.lua --jobs 1 --server d.lua ${2:+"$2"}
    lacks 'learning from a boot'
}

test_case "the second command has no first boot"
boots 'first here'
recalls 'first here'
FAULTLINE_BOOT_CACHE=0 boots 'first here'

test_case "a damaged entry is ignored and replaced"
entry=$(echo "$entries"/*)
size=$(wc -c <"$entry")
for place in 0 20 $((size / 2)) $((size - 1)); do
    python3 -c 'import sys
with open(sys.argv[1], "r+b") as file:
    data = bytearray(file.read())
    data[int(sys.argv[2])] ^= 1
    file.seek(0)
    file.write(data)' "$entry" "$place"
    boots 'first here'
done
for size in 0 100; do
    truncate -s "$size" "$entry"
    boots 'first here'
done
rm "$entry"
mkfifo "$entry"
boots 'first here'
recalls 'first here'

test_case "an entry under another key is ignored"
cp "$entry" plain
boots 'first flag here' --server-args=flag
recalls 'first flag here' --server-args=flag
for other in "$entries"/*; do cp plain "$other"; done
boots 'first flag here' --server-args=flag

test_case "whatever the server has learned from the host is part of the entry"
touch -r host/word times
echo other >host/word
touch -r times host/word
boots 'other here'
touch host/listed/new
boots 'other new here'
touch host/optional
boots 'other new optional here'
chmod +x host/tool
boots 'other new optional runnable here'
ln -sfn away host/link
now='other new optional runnable away'
boots "$now"

test_case "a file that nothing reads, or the same bytes again, keep the entry"
touch host/unrelated
echo other >host/word
recalls "$now"

test_case "the driver, its modules, the program and the build are part of the key"
echo '# A comment.' >>reader.py
boots "$now"
echo 'return { NAME = "a" }' >settings.lua
reader 'env = require "settings"'
boots "$now"
echo 'return { NAME = "b" }' >settings.lua
boots "$now"
recalls "$now"
cp "$faultline" rebuilt
echo >>rebuilt
faultline=$work/rebuilt boots "$now"

test_case "a cache that cannot be written only costs time"
XDG_CACHE_HOME=$work/case.lua boots "$now"

test_case "no secret reaches the cache"
rm -r "$entries"
reader 'env = { TOKEN = secret "TOKEN" }'
TOKEN=open-sesame boots "$now"
[ ! -e "$entries" ] || fail "a boot with a secret was kept"

test_case "-q hides the progress"
FAULTLINE_PROGRESS=0.000001 TOKEN=open-sesame gives 0 held run case.lua --jobs 1 --server d.lua -q
lacks 'learning from a boot'

test_case "parallel commands are safe"
reader
for name in 1 2 3; do
    ("$faultline" run case.lua --jobs 1 --server d.lua >"parallel$name" 2>&1 || echo failed >>"parallel$name") &
done
wait
gives 0 '1 held' run case.lua --jobs 1 --server d.lua
for name in 1 2 3; do cmp -s out "parallel$name" || fail "parallel command $name printed something else"; done
is "the number of entries" 1 "$(find "$entries" -type f | wc -l)"
recalls "$now"

# A failure's report uses all that a boot learns: replies, the leader, Raft's dialect, and the usual lines of the log.
test_case "a failure and its digest are the same with and without the cache"
gives 0 . init kv --example replicated
cat >turns.lua <<'END'
scenario "a wiped majority" { seeds = 1, run = function(c)
  c:await_healthy()
  expect(c:client {}:put("color", "yellow"))
  local leader, followers = c:await_leader(), c:followers()
  leader:crash()
  for _, m in ipairs(followers) do m:crash() m:wipe() m:restart() end
  c:await_leader { other_than = leader }
  expect(c:client { endpoints = followers }:get("color") == "yellow")
end }
END
export CI=true # The console then has the whole replay line.
for name in miss hit; do
    gives 1 '^  raft  *over ' run turns.lua --jobs 1 --server kv/driver.lua
    has ' --digest '
    cp out "$name"
    [ "$name" = hit ] || ls -i "$entries" >inodes
done
cmp -s miss hit || fail "the cache has changed the report"
is "the entries after the second command" "$(cat inodes)" "$(ls -i "$entries")"
finish
