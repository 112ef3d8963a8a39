#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, sanitized): PROGRAM CC
# grpc.sh PROGRAM: templates and functions that call gRPC, and replies that break it.
set -eu
# shellcheck source=tests/servers/drivers/templates/common.sh
. "$(dirname "$0")/common.sh"

put='GRPC :5440/kv.Store/Put {"1":"{key}","2":"{value}"}' get='GRPC :5440/kv.Store/Get {"1":"{key}"}'
rpc() { short "./rpc.py $1" "${3:-$put}" "$get" "cluster = { members = 1 }, tolerates = { crash = false }, ${2:-}"; }

test_case "the first boot learns statuses and nested messages, whatever a value looks like"
rpc ''
plays 0 'found  *.OK {"2":{"4":"{key}","5":"{value}"}}' 'for _, key in ipairs { "k", ("k"):rep(40) } do
  for _, value in ipairs { "v", "", "\8\1", "(a", "\"é\n", ("x"):rep(40) } do
    expect(cli:put(key, value)); expect(cli:get(key) == value)
  end
end expect(cli:get("none") == nil)'
has 'absent  *.NOT_FOUND not here'
lacks unlearned

test_case "a malformed reply acknowledges nothing, and is named"
plays 0 'malformed: it has 5242880 bytes, and the limit is 4194304' 'expect(cli:put("k", "v"))
  for key in ("huge compressed short twice garbage status silent"):gmatch("%S+") do expect(not cli:put(key, "v")) end'
for cause in 'it is compressed' 'missing or cut short' 'several messages' 'field 1 at byte 0 is cut short' 'no status code'; do
    has "malformed: .*$cause"
done

test_case "another field is another reply, and unlearned replies share a warning"
body='expect(cli:put("k", "v")); expect(not cli:put("odd", "v")); expect(not cli:put("even", "v"))'
plays 0 "^warning: .*stored = 'OK {\"[78]\":#}'.*-v lists [1-9] more" "$body"
is "warnings" 1 "$(grep -c unlearned out)"
rpc '' "replies = { refused = { 'OK {\"7\":#}', 'OK {\"8\":1}' } }"
plays 0 '1 held' "$body"
lacks unlearned

test_case "a refusal may lack a string, and a success may not"
rpc 'member{id}' 'cluster = { members = 2 }'
body='cli = c:client { endpoints = c[1] } expect(cli:put("k", "v"))'
plays 0 'refused  *.OK {"3":"m1:5440","4":1}' "$body expect(not cli:put('leaderless', 'v'))"
lacks unlearned
plays 0 'unlearned reply .OK {"1":#}' "$body expect(not cli:put('wordless', 'v'))"

test_case "a driver that does not fit gets the cause"
rpc garbage
gives 2 'reply: none: a gRPC reply is malformed' server d.lua
rpc 12
gives 2 'hint: the path in .get. must be' server d.lua
rpc 3
gives 2 'hint: compare the field numbers and types in .get.' server d.lua
rpc unknown
gives 2 'must be /PACKAGE.SERVICE/METHOD' server d.lua
rpc '' '' 'GRPC :5440/kv.Store/Put {"key":"{key}","2":"{value}"}'
gives 2 "d.lua:3: put: found \"key\", expected the field's number" server d.lua
rpc '' '' 'GRPC :5440/Put {"1":"{key}","2":"{value}"}'
gives 2 'd.lua:3: put: .*PACKAGE.SERVICE/METHOD' server d.lua

test_case "an error of HTTP becomes a status of gRPC"
rpc http404
gives 2 'reply: .UNIMPLEMENTED HTTP status 404' server d.lua
rpc http200
gives 2 'its body is not in the format of gRPC' server d.lua

test_case "a packed list of counters has one form, whatever its bytes look like"
body='for i = 1, 150 do expect(cli:put("k", "v" .. i)) end'
rpc packed0
plays 0 'stored  *.OK {"2":{"1":\[#,#\]}}.$' "$body"
lacks unlearned
rpc packed40 "replies = { stored = 'OK {\"2\":{\"1\":[#,#]}}' }"
plays 0 '1 held' "$body"
lacks unlearned

test_case "a function makes the same call"
rpc '' 'get = function(m, key)
  local reply = grpc(m, 5440, "/kv.Store/Get", { key }, { headers = { tenant = "a" } })
  if reply.status == "NOT_FOUND" and reply.message == "not here" then return nil end
  return protobuf.decode(reply.fields[2])[5]
end'
plays 0 '1 held' 'expect(cli:get("k") == nil); expect(cli:put("k", "v")); expect(cli:get("k") == "v")'

test_case "random messages and bytes"
for name in check protobuf; do
    { echo 'return function(...)' && cat "$root/sim/servers/drivers/$name.lua" && echo end; } >$name.lua
done
first=${FAULTLINE_LAW_SEED:-1} seeds=4
[ "${FAULTLINE_DEEP:-}" != 1 ] || seeds=400
gives 0 '4 held' run messages.lua --seeds "$first..$((first + seeds - 1))" --jobs 1
finish
