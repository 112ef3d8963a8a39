#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# assertions.sh PROGRAM CC: no assertion of an Antithesis SDK is lost, whichever program makes it and however.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../common.sh"
"$2" -o program "$here/program.c" -ldl
echo 'void fuzz_json_data(void) {}' | "$2" -shared -fPIC -o placeholder.so -x c -
cat >driver.lua <<'END'
return { name = "idle", programs = { "./program" }, guarantees = {}, cluster = { members = 1 }, poll = 1*s,
  start = function() return { "program" } end, ready = function() return true end,
  get = function() end, put = function() return true end }
END

# asserts STATUS PATTERN BODY [ARGUMENT…]
asserts() {
    write_case "$3 sleep(1*s)"
    want=$1 text=$2
    shift 3
    gives "$want" "$text" run case.lua --server ./driver.lua --jobs 1 "$@"
}
failed='^expect: .* to keep its assertion: the balance is right'

for way in file folder /usr/lib/libvoidstar.so; do
    asserts 1 "$failed" "c:app { 'program', '$way' }"
    asserts 1 "$failed" "local _ = c:exec({ 'program', '$way' }, { on = c:app { 'program' }, within = 1*s })"
    asserts 1 "$failed" "local _ = c:exec({ 'program', '$way' }, { within = 1*s })"
    asserts 1 'expected m1 to keep' '' --server-args $way
done
for place in /usr/lib /opt/vendor; do
    asserts 1 "$failed" "c:app { 'program', '$place/libvoidstar.so' }" --mount $place/libvoidstar.so=./placeholder.so
done
for value in Infinity -Infinity NaN "\"' .. string.char(92) .. 'ud800\"" "\"' .. string.char(255) .. '\""; do
    asserts 1 "$failed" "c:app { 'program', 'file', '$value' }"
    asserts 0 '^SDK assertions read: 1$' "c:app { 'program', 'file', '$value', 'true' }"
done
asserts 3 'an assertion that cannot be read' "c:app { 'program', 'file', 'nonsense', 'true' }"
asserts 0 '^SDK assertions read: 0$' "c:app { 'program' }" --json report.json -v
has '"assertions_read": 0' report.json

if command -v musl-gcc >/dev/null; then
    musl-gcc -static -o static "$here/program.c"
    asserts 1 "$failed" "c:app { 'static', 'file' }" --program ./static
fi

# On import, the Python SDK may search for the library. The search for any other still needs a compiler.
cat >search.py <<'END'
import ctypes.util, os, sys, time
ctypes.util.find_library(sys.argv[1])
out = open(os.environ["ANTITHESIS_SDK_LOCAL_OUTPUT"], "w")
print('{"antithesis_assert":{"assert_type":"always","hit":true,"message":"the balance is right"}}', file=out)
time.sleep(100)
END
python='--program /usr/bin/python3 --mount /app/search.py=./search.py'
# shellcheck disable=SC2086
asserts 1 "$failed" "c:app { 'python3', '/app/search.py', '/usr/lib/libvoidstar.so' } sleep(4*s)" $python
# shellcheck disable=SC2086
asserts 3 'not an allowed program' "c:app { 'python3', '/app/search.py', 'z' } sleep(4*s)" $python
finish
