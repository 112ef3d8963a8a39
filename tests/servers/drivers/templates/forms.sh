#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# forms.sh PROGRAM COMPILER: a reply means what reads show, whatever its words, numbers and end.
set -eu
# shellcheck source=tests/servers/drivers/templates/common.sh
. "$(dirname "$0")/common.sh"
"$2" -o store "$here/store.c"

# answers STORED ODD [FIELDS]
answers() { store '' "env = { STORED = '$1', ODD = '$2' }, ${3:-}"; }
odd='expect(cli:put("k", "v")); local _ = cli:put("odd", "v"); cli:get("odd")'

test_case "no word or label decides"
for label in ok committed; do
    answers "{\"$label\":1}" "{\"$label\":0}"
    plays 0 "unlearned reply .{\"$label\":0}" "$odd"
done
answers 'followers notified, no retry' 'OK'
plays 0 "add: replies = { stored = 'OK' }" "$odd"
has 'refused is safe, since the outcome stays unknown'

test_case "a failure that depends on another number is not judged, until the driver declares that reply"
two='{"replicas":2}' one='{"replicas":1}'
answers "$two" "$one"
plays 3 "only in numbers.*add: replies = { stored = '$one' }" "$odd"
plays 1 'found no value' 'cli:put("odd", "v"); cli:put("lost", "v"); cli:get("lost")'
answers "$two" "$one" "replies = { stored = '{\"replicas\":#}' }"
plays 1 'found no value' "$odd"
answers "$two" "$one" "replies = { refused = { '$one' } }"
plays 0 '1 held' "$odd"
lacks unlearned

test_case "the same holds for an absent key, if writes have its number; any other must be confirmed"
lost='expect(cli:put("lost", "v")); cli:get("lost")'
store numbered "env = { STORED = 'OK 3', ODD = 'OK 5' }"
plays 3 "only in numbers.*add: replies = { absent = 'ABSENT 5' }" "cli:put('odd', 'v'); $lost"
plays 1 'found no value' "$lost"
plays 0 '1 held' 'expect(cli:put("k", "v")); expect(cli:get("lost") == nil)'
store numbered "replies = { absent = 'ABSENT #' }"
plays 1 'found no value' "$lost"

test_case "a status that is no longer 0 is no success"
answers 'code 0' 'code 5'
plays 0 'unlearned reply .code 5' "$odd"

test_case "a wrong declaration gets its line"
store '' 'replies = { stord = "OK" }'
plays 2 'd.lua:5: replies: found "stord", expected "stored"' ''
store '' 'replies = { found = "VALUE" }'
plays 2 'd.lua:5: replies.found: .*a reply with {value}' ''
store '' 'leader = "[a"'
plays 2 'd.lua:5: leader: .*a Lua pattern' ''
store '' 'delete = ":8080 GET {key}"'
plays 2 'd.lua:5: delete: .*a deleted key was still there' ''

test_case "a reply is read to its end"
for ending in close silent; do
    store $ending
    plays 0 '1 held' 'expect(cli:put("slow", "1") and cli:put("slow", "12")); expect(cli:get("slow") == "12")'
done

test_case "redirects are followed, but one to a write's result acknowledges it"
for habit in slash 303; do
    short "./store http $habit" 'PUT :8080/{key} {value}' 'GET :8080/{key}' 'cluster = { members = 1 }'
    plays 0 '1 held' 'expect(cli:put("k", "v")); expect(cli:get("k") == "v")'
done

test_case "a single member in memory can be fuzzed"
store '' 'tolerates = { crash = false }, get_own = ":8080 GET {key}"'
gives 0 '1 held' fuzz --server d.lua --seeds 1 --jobs 1

test_case "the key of the final write is faultline-probe, whatever the driver's text names"
cat >d.lua <<'END'
-- This comment names "faultline/probe".
local slots = { health = "a", ["faultline-probe"] = "b" }
local function ask(m, verb, key, value) return tcp(m, 8080):send(verb, slots[key], " ", value, "\n"):read_line() end
return {
  name = "slots", programs = { "./store" }, guarantees = { "history", "progress" }, cluster = { members = 1 }, ready = 8080,
  start = function() return { "store" } end,
  put = function(m, key, value) return ask(m, "PUT ", key, value) == "OK" end,
  get = function(m, key) return ask(m, "GET ", key, ""):match "VALUE (.*)" end,
}
END
plays 0 '1 held' 'expect(cli:put("health", "v"))'
finish
