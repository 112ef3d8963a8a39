#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# disk.sh PROGRAM COMPILER: every folder is on the disk, but code is not.
set -eu
# shellcheck source=tests/servers/drivers/templates/common.sh
. "$(dirname "$0")/common.sh"
"$2" -o store "$here/store.c"

for folder in /store /tmp; do
    test_case "a sync in $folder takes time, so an early acknowledgement is lost"
    loss='c[1]:disk { sync = 100*ms }; expect(cli:put("k", "v")); c[1]:power_off()'
    store $folder
    plays 0 '1 held' "$loss"
    plays 1 'acknowledged write lost' "$loss" --server-args early

    test_case "$folder has errors, a capacity, points and damage"
    for fault in 'error = { sync = 1 }' 'error = { write = 1 }' 'full = 1'; do
        plays 0 '1 held' "cli:put('k', 'v'); c[1]:disk { $fault }; expect(not cli:put('k', 'w')); expect(not c[1].alive)
          c[1]:disk { error = { sync = 0, write = 0 }, full = 0 }; c[1]:restart()"
    done
    plays 0 '1 held' 'cli:put("k", "v"); at("after:rename", { nth = 1 }, function() c[1]:crash() end); expect(not cli:put("k", "w"))'
    store $folder 'guarantees = {}'
    plays 0 '1 held' "local m, path = c[1], '$folder/k'"'
      cli:put("k", "value"); m:crash()
      local image = m:image()
      m:disk { rot = 1, file = path }; expect(m:read_file(path) ~= "value")
      m:wipe(); expect(not m:read_file(path) and m:read_file("/etc/hosts"))
      m:restart { image = image }; expect(m:read_file(path) == "value")'
done

test_case "the sync of a mounted folder keeps the files that a server has made there"
mkdir mounted
store /srv 'mounts = { ["/srv"] = "./mounted" }'
plays 0 '1 held' 'for i = 1, 5 do expect(cli:put("k" .. i, "v")) end; c[1]:power_off()'

test_case "/dev/shm is in memory"
store /dev/shm
options='intends = { "idle_fault" }' plays 0 '1 held' 'c[1]:disk { error = { write = 1, sync = 1 } }; expect(cli:put("k", "v"))'

test_case "a boot empties /run, except for what was installed; a restart of the program does not"
echo 'scenario "run" { seeds = 3, run = function(c)
  local script = "echo found /run/* /run/kept/*; mkdir -p /run/own; echo 1 >/run/own/pid; echo 1 >/var/run/kept/pid; sleep 999"
  local app, found = c:app { "sh", "-c", script, files = { ["/run/kept/config"] = "x" } }, nil
  app:on("^found (.*)", function(_, names) found = names end)
  sleep(100); app:crash(); app:restart(); sleep(100)
  expect(found == "/run/kept /run/own /run/kept/config /run/kept/pid")
  app:power_off(); app:restart(); sleep(1)
  expect(found == "/run/kept /run/kept/config")
end }' >case.lua
gives 0 '1 held' run case.lua --program sh --program mkdir --program sleep --jobs 1

test_case "a power loss cannot tear a pid file in /run"
echo 'scenario "pid" { seeds = 8, run = function(c)
  local app = c:app { "sh", "-c", "! test -e /run/pid && echo $$ >/run/pid && sleep 999" }
  sleep(1); app:power_off(); app:restart(); sleep(1)
  expect(app.alive)
end }' >case.lua
gives 0 '1 held' run case.lua --program sh --program sleep --jobs 1

test_case "a power loss tears a module's data, but not its bytecode"
mkdir app
echo 'TEXT = ("a" * 4000, "b" * 4000, "c" * 4000)' >app/helper.py
cat >app/main.py <<'END'
import helper, os, time
if os.path.exists("/app/notes") and open("/app/notes").read() != str(helper.TEXT): print("torn", flush=True)
open("/app/notes", "w").write(str(helper.TEXT))
os.fsync(os.open("/app", os.O_RDONLY))
os.fsync(os.open("/app/__pycache__", os.O_RDONLY))
time.sleep(999)
END
echo 'scenario "modules" { seeds = 3, run = function(c)
  local app, is_torn = c:app { "python3", "-S", "/app/main.py" }, false
  app:on("^torn", function() is_torn = true end)
  sleep(1); app:power_off(); app:restart(); sleep(1)
  sometimes("the data is torn", is_torn)
end }' >case.lua
gives 0 '1 held' run case.lua --program /usr/bin/python3 --mount /app=./app --jobs 1
finish
