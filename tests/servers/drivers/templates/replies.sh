#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# replies.sh PROGRAM: what a first boot learns of replies, and what it says if it cannot.
set -eu
# shellcheck source=tests/servers/drivers/templates/common.sh
. "$(dirname "$0")/common.sh"

put='PUT :8080/kv/{key} {"value":"{value}"}' get='GET :8080/kv/{key}'
alone='cluster = { members = 1 }, tolerates = { crash = false },'
odd='for _, v in ipairs { "a b", "\"\\\n", "%41&=/", "é", "", "{}" } do
  expect(cli:put("k/" .. v, v)); expect(cli:get("k/" .. v) == v) end'

test_case "values are escaped for their place"
short ./web.py "$put" "$get" "$alone"
plays 0 '1 held' "$odd"
has 'stored  *.200 {"n":#,"ok":1}'
has 'absent  *.404 {"error":"no key {key}"}'
short 'python3 -S web.py' 'POST :8080/kv key={key}&value={value}' 'GET :8080/kv?key={key}' "$alone"
plays 0 '1 held' "$odd"

test_case "an unrecognised reply to a write has an unknown outcome, even if only a number differs"
plays 0 '1 held' 'expect(cli:put("k", "v"))
  for _, key in ipairs { "applied", "dropped" } do expect(select(2, cli:put(key, "v")).code == "unavailable") end
  expect(cli:get("applied") == "v" and cli:get("dropped") == nil)'

test_case "an unlearned error comes with the line that refuses it"
plays 0 "safe to add: replies = { refused = '409 .*only if it means that" 'cli:put("k", "v"); cli:put("late", "v")'

test_case "a value that no client wrote is a finding"
plays 1 'not linearizable.*garbage' 'cli:put("damaged", "v") cli:get("damaged")'

test_case "a function overrides its string"
short ./web.py "$put" "$get" "$alone"'get = function(m, key)
  return json.decode(http("GET", "http://m1:8080/kv/" .. url_encode(key)).body).value end'
plays 0 '1 held' "$odd"
lacks '^  found'

test_case "files and variables are templates"
# shellcheck disable=SC2016 # The member's shell expands it.
short 'A=a sh -c '\''. ./conf; echo $A $B $C; exec web.py'\' "$put" "$get" \
    "$alone"'programs = { "./web.py" }, env = { B = "{name}" }, files = { conf = "C=<all,{address}>" }'
echo 'scenario "case" { run = function(c) c:await_healthy() end }' >case.lua
gives 0 'a m1 10.0.0.1$' replay case.lua --seed 1 -v --server d.lua

test_case "a wrong driver is shown its request and the reply"
short ./web.py 'PUT :8080/key/{key} {"value":"{value}"}' "$get" "$alone"
gives 2 'd.lua:3: put: in the first boot, no member accepted a write' server d.lua
has 'request to m1: .PUT /key/'
has 'reply: .404 "no such route"'
has "hint: the driver's .put. does not fit"
short ./web.py "$put" 'GET :8080/key/{key}' "$alone"
gives 2 'd.lua:4: get: .*no member returned the value' server d.lua
short ./web.py 'PUT :8081/kv/{key} {value}' "$get" "$alone"
gives 2 'nothing listens on port 8081' server d.lua
short ./web.py "$put" "$get" "$alone"
gives 2 'hint: .*listen on 0.0.0.0' server d.lua --server-args local

test_case "if an absent key looks like a failure, a failed read is no finding, but a lost write is"
plays 0 'an absent key looks like a failure' 'cli:put("flaky", "v"); expect(cli:get("flaky") ~= nil)' --server-args vague
plays 1 'found no value' 'cli:put("lost", "v"); cli:get("lost")' --server-args vague
plays 0 '1 held' 'cli:put("old", "v"); cli:put("flaky", "v"); expect(cli:get("flaky") ~= nil)' --server-args vague
plays 0 '1 held' 'cli:put("dropped", "v"); cli:put("k", "v"); expect(cli:get("dropped") == nil)' --server-args vague
lacks 'may be hidden'

test_case "so is a stale read that a write would end; without another key to read, it looks like a failed read, and both are exempt"
stale='cli:put("stale", "v"); cli:get("stale")'
plays 1 'found no value' "cli:put('old', 'v'); $stale" --server-args vague
for key in stale flaky; do
    plays 0 "^  could not fully check linearizability: stale reads may be hidden.*replies = { absent = '500' }" \
        "cli:put('$key', 'v'); cli:get('$key')" --server-args vague --json r.json
    has '"kind": "evidence"' r.json
done

test_case "the exemption also covers a value that was read, but never acknowledged"
plays 0 'could not fully check linearizability: stale reads' 'cli:put("applied", "v"); expect(cli:get("applied") == "v")
  cli:put("hide", "hide applied"); cli:get("applied")' --server-args vague

test_case "a declared absence always counts"
short ./web.py "$put" "$get" "$alone replies = { absent = '500' }"
plays 1 'found no value' "$stale" --server-args vague

test_case "words that no leader prints are a mistake"
short ./web.py "$put" "$get" "$alone"'leads = "I lead"'
gives 2 'd.lua:5: leads: .*no member printed .I lead' server d.lua

test_case "a server that exits in the first boot is a finding"
gives 1 'exited unexpectedly.*the third write' server d.lua --server-args dies
has 'hint: the server itself failed'

test_case "a failed first boot shows the start of the log, where a usage text has its cause"
# shellcheck disable=SC2016
printf '#!/bin/sh\necho invalid id\nfor i in 1 2 3 4 5 6 7 8; do echo "option $i"; done\nexit 2\n' >usage.sh
chmod +x usage.sh
short ./usage.sh "$put" "$get" "$alone"
gives 2 '^    invalid id$' server d.lua
has '^    option 8$'
lacks 'option 3'

test_case "long lines are cut with a mark, and leave room for the last"
sed -i "s/option .i/& $(printf %0300d 0)/" usage.sh
gives 2 '^    option 8 0*…$' server d.lua
has '^    invalid id$'
lacks '^    option.*0$'
finish
