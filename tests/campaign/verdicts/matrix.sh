#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# matrix.sh PROGRAM CC: each command on each kind of target passes a sound input, and fails a broken one.
set -eu
# shellcheck source=tests/campaign/verdicts/common.sh
. "$(dirname "$0")/common.sh"

# Random faults split requests, so these servers read on to the end of the line.
whole='s/read(client, line, sizeof line - 1) <= 0/!is_whole(client, line)/
/^static void serve/i static bool is_whole(int client, char *line) {\
    while (!strchr(line, 10) && read(client, line + strlen(line), 255 - strlen(line)) > 0) {}\
    return strchr(line, 10); }'
build_kv sound "$whole"
build_kv broken 's/%79s %79s"/%79s %2s"/;'"$whole"
cp sound/kv .
echo 'local d = require "kv_driver"; d.guarantees = { "progress" }; return d' >unchecked.lua
mkdir -p faultline image/data image/tmp folder
cp "$root/sim/world/guest/core.h" faultline
"$compiler" -fPIC -shared -DREPORTED -I. -o core.so "$root/tests/world/guest/thesis_raft.c"
"$compiler" -static -o ticket "$here/ticket.c"
cp ticket image
python3 "$root/scenarios/compose/make_image.py" ticket.tar ticket:1 --packages '' --add image
echo 'return { cluster = { members = 3 } }' >cluster.lua

# inputs NAME BODY: NAME.lua has a scenario with that body, and NAME-sweep.lua an experiment. `mode` is a parameter.
inputs() {
    body="limit = 10*min, run = function(c) local mode = param('mode', 'sound'); $2; record('end', now()) end"
    echo "scenario '$1' { $body }" >"$1.lua"
    echo "experiment '$1' { grid = { x = { 1 } }, $body }" >"$1-sweep.lua"
}
store='c:await_healthy()
    local cli = c:client()
    c[1]:crash(); sleep(0.1); c[1]:restart(); c:await_healthy()
    eventually(function() return (cli:put("k", "value")) end)
    local value
    eventually(function() value = cli:get("k"); return value ~= false end)'
inputs store "$store; expect(value == (mode == 'sound' and 'value' or 'other'))"
inputs compared "$store; if begin_step(1) then observe('get', 'k', value) end"
watch="local issued = {}
    app:on('^issued (%d+)', function(_, number) expect(not issued[number]); issued[number] = true end)
    sleep(8*s)"
inputs app "local app = c:app { param('program', 'ticket'), mode }; $watch"

for mode in sound broken; do
    echo "services: { a: { image: 'ticket:1', command: [/ticket, $mode] }, b: { image: 'ticket:1', command: [/ticket] } }" >$mode.yaml
    cat >$mode-pods.yaml <<END
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: a }
spec:
  serviceName: a
  selector: { matchLabels: { app: a } }
  template:
    metadata: { labels: { app: a } }
    spec: { terminationGracePeriodSeconds: 1, containers: [{ name: a, image: "ticket:1", command: [/ticket, $mode] }] }
END
done
inputs service "local app = c:compose(mode .. '.yaml').a; app:pause(); sleep(0.1); app:resume(); $watch"

has_native=''
! unshare --user --map-root-user --net --pid --fork --mount-proc true 2>/dev/null || has_native=yes

# MODE stands for sound and broken. The second column selects the commands whose help permits such a target.
# shellcheck disable=SC2016 # The rows are expanded below.
targets='the built-in core      | file | store    | --param mode=MODE
a described cluster    | file | store    | --param mode=MODE --cluster cluster.lua
an external core       | file | store    | --param mode=MODE --core ./core.so
a driver               | file | store    | --server kv_driver.lua --server-binary MODE/kv
a driver, natively     | live | store    | --server kv_driver.lua --server-binary MODE/kv --native
two builds             | pair | compared | --server unchecked.lua --server-binary MODE/kv --base-binary kv
an application         | file | app      | --param mode=MODE --program ./ticket
beside a driver        | file | app      | --param mode=MODE --program ./ticket --server kv_driver.lua
in an image            | file | app      | --param mode=MODE --param program=/ticket --app-image ticket.tar
in a workspace         | file | app      | --param mode=MODE --param program=$work/ticket --workspace $work
a service              | file | service  | --param mode=MODE --images ticket.tar --deployment MODE.yaml
a Compose file         | path | MODE.yaml | --images ticket.tar --param duration=8
a manifest             | path | MODE-pods.yaml | --images ticket.tar --param duration=8
the fuzzer of drivers  | none | -        | --server kv_driver.lua --server-binary MODE/kv --param duration=10'

commands='file pair live | run INPUT --seeds 1 --jobs 1
file pair LIVE path none | fuzz INPUT --seeds 2 --fail-fast --jobs 1
file pair LIVE | sweep SWEEP --seeds 1 --jobs 1
file pair LIVE path | replay INPUT --seed 1
file pair path | explain INPUT --seed 1 --runs 1 --time 1us --jobs 1
file pair path | shrink INPUT --seed 1 --time 1us --jobs 1
file pair | run INPUT --seeds 1 --jobs 1 --verify'

# A native run takes real time, so only the first command has one by default.
[ "${FAULTLINE_DEEP:-}" != 1 ] || commands=$(echo "$commands" | sed s/LIVE/live/)

# expect_verdict MODE ARGUMENT…
expect_verdict() {
    wanted=$([ "$1" = sound ] && echo 0 || echo 1)
    shift
    for _ in 1 2 3 4 5; do
        status=0
        "$faultline" "$@" >out 2>&1 || status=$?
        [ "$kind $status" = "live 3" ] || break # The host may have been too busy for a verdict.
    done
    is "faultline $*" "$wanted" "$status"
}

trim() { echo "$1" | sed 's/^ *//; s/ *$//'; }
echo "$targets" | while IFS='|' read -r target kind input options; do
    kind=$(trim "$kind") input=$(trim "$input")
    if [ "$kind" = live ] && [ -z "$has_native" ]; then
        echo "left out: $(trim "$target"), since this host forbids user namespaces"
        continue
    fi
    case $kind in path) file=$input ;; none) file='' ;; *) file=$input.lua ;; esac

    echo "$commands" | while IFS='|' read -r kinds command; do
        case " $kinds" in *" $kind "*) ;; *) continue ;; esac
        for mode in sound broken; do
            # These commands start from a run of `replay`, whose own row shows that a sound input holds.
            case "${FAULTLINE_DEEP:-}$mode$command" in 'sound explain'* | 'sound shrink'*) [ "$input" = store ] || continue ;; esac
            test_case "$(trim "$target"), $mode"
            eval "set -- $(echo "$command $options" | sed "s/INPUT/$file/; s/SWEEP/$input-sweep.lua/; s/MODE/$mode/g")"
            expect_verdict $mode "$@" </dev/null
        done
    done
done

test_case "the first line says that the fuzzer of deployments adds faults, and a later one that a scenario got none"
gives 0 '^sound.yaml on .*, with random faults$' fuzz sound.yaml --images ticket.tar --param duration=8 --seed 1
gives 0 '^"service" ran as written' fuzz service.lua --images ticket.tar --seed 1
lacks 'with random faults'

test_case "a project's own test"
ends 0 test --seeds 2 --jobs 1 -- ./ticket once
ends 1 test --seeds 2 --jobs 1 --reduce 0s -- ./ticket once broken

test_case "a fault at each step"
ends 0 run app.lua --program ./ticket --exhaust crash --seeds 1 --jobs 1
ends 1 run app.lua --program ./ticket --exhaust crash --seeds 1 --jobs 1 --param mode=broken

test_case "applications without a server hold under each default fault"
for count in 1 2; do
    inputs several "for _ = 1, $count do local app = c:app { 'ticket' }; app:on('^issued', function() end) end; sleep(20*s)"
    gives 0 '^faults injected' fuzz several.lua --program ./ticket --seeds $((count * 5)) --jobs 1 -v
done
for kind in crash power_off pause slow skew isolate partition cut disk_stall; do
    has "^faults injected:.* $kind\(,\|;\|$\)"
done
finish
