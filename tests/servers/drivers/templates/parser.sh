#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (sanitized): PROGRAM CC
# parser.sh PROGRAM: mistakes in templates, and properties of their parser.
set -eu
# shellcheck source=tests/servers/drivers/templates/common.sh
. "$(dirname "$0")/common.sh"

# refuses PATTERN START PUT GET [FIELDS]
refuses() {
    text=$1
    shift
    short "$@"
    gives 2 "d.lua:$text" server d.lua
}
put='PUT :80/{key} {value}' get='GET :80/{key}'

test_case "a mistake gets its line and cause"
refuses '2: start: unknown placeholder: found "nmae", expected "name"' './kv.py {nmae}' "$put" "$get"
refuses '2: start: unknown list: found "other", expected "others"' './kv.py <other,{name}>' "$put" "$get"
refuses '2: start: .*a closing ">"' './kv.py <all,{name}' "$put" "$get"
refuses '2: start: .*a separator' './kv.py <all{name}>' "$put" "$get"
refuses '2: start: .*a closing quote' './kv.py "a' "$put" "$get"
refuses '2: start: .*no shell' './kv.py > log' "$put" "$get"
refuses '2: start: cannot find "./none"' './none' "$put" "$get"
refuses '2: start: .*the field .join' './kv.py {join}' "$put" "$get"
refuses '3: put: .*a request with {value}' ./kv.py 'PUT :80/{key}' "$get"
refuses '3: put: .*valid JSON' ./kv.py 'PUT :80/{key} {"value":"{value}"' "$get"
refuses '3: put: .*without a host' ./kv.py 'PUT http://localhost:80/{key} {value}' "$get"
refuses '4: get: .*a closing "}"' ./kv.py "$put" 'GET :80/{key'
refuses '4: get: unknown placeholder: found "value"' ./kv.py "$put" 'GET :80/{key}/{value}'
refuses '4: get: port' ./kv.py "$put" 'GET :80000/{key}'
refuses '5: tolerates: .*only with crash' ./kv.py "$put" "$get" 'tolerates = { crash = false, power_loss = true }'

test_case "random templates"
for name in check template; do
    { echo 'return function(...)' && cat "$root/sim/servers/drivers/$name.lua" && echo end; } >$name.lua
done
first=${FAULTLINE_LAW_SEED:-1} seeds=4
[ "${FAULTLINE_DEEP:-}" != 1 ] || seeds=400
gives 0 '2 held' run properties.lua --seeds "$first..$((first + seeds - 1))" --jobs 1
finish
