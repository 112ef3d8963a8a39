#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# campaigns.sh PROGRAM: what a campaign offers for scenarios also works for a Compose file.
# shellcheck disable=SC2016 # Compose expands the variables.
set -eu
# shellcheck source=tests/servers/compose/common.sh
. "$(dirname "$0")/common.sh"
requires gnuplot
image base base:1 --add "$root/scenarios/compose/sdk" --config '{"Cmd":["sleep","infinity"]}'
mkdir -p project/tests/main
cat >project/compose.yaml <<'END'
services:
  a-service-with-a-long-name:
    image: base:1
    command: httpd -f
  tester:
    image: base:1
    environment: {STATUS: "${STATUS:-0}", OTHER: "$SECOND"}
    command: sh -c ". /usr/lib/sdk.sh; setup_complete; exec sleep infinity"
    volumes: [./tests:/opt/antithesis/test/v1:ro]
END
printf '#!/bin/sh\nsleep 1\n' >project/tests/main/anytime_idle
printf '#!/bin/sh\nsleep 4; echo a1 is broken >&2; exit $STATUS\n' >project/tests/main/serial_driver_fail
chmod +x project/tests/main/*
set -- --images images --param duration=5s
failure='the command main/serial_driver_fail in tester exited with status 4 after: a1 is broken'

# A replay shows a service's stacks, without --server.
gives 0 '^tester:1 .*/bin/busybox at ' replay project/compose.yaml "$@" --seed 1 --at tester@3s --stacks

# Of the environment, only the variables that the file uses are named.
printf 'UNUSED=$UNRELATED\nFIRST=$INDIRECT\nSECOND=$FIRST\n' >project/.env
export STATUS=4 UNRELATED=unrelated-value INDIRECT=used
gives 1 "$failure" fuzz project/compose.yaml "$@" --seeds 4 --jobs 1 --db whole.db --json whole.json --html whole.html
has 'replay .* --env STATUS@'
has 'replay .* --env INDIRECT@'
! grep -a UNRELATED out whole.* || fail "a variable that the file does not use was kept"

# Timelines and events have the services' names.
has 's  tester  *note: main/serial_driver_fail ends'
has 's  world .* a-service-with-a-long-name'
! grep '^ .*s  .*\<a[12]\>' out || fail "the timeline has numbers for names"
replays 1 "$failure"
unset STATUS
set -- "$@" --env STATUS=4
gives 1 's  tester  .*log' replay project/compose.yaml "$@" --seed 1 -v --html run.html
has 's  ~th-a-long-name  .*runs the service'
if command -v chromium >/dev/null; then # The page has a filter for each lane.
    chromium --headless --no-sandbox --disable-gpu --disable-background-networking --disable-component-update \
        --host-resolver-rules='MAP * ~NOTFOUND' --user-data-dir="$work/browser" --dump-dom "file://$work/run.html" \
        2>/dev/null >page
    has 'id="machines">.*>~th-a-long-name</.*>tester</' page
fi
gives 0 's  tester  *note: ' replay project/compose.yaml --images images --param duration=5s --seed 1

: >known
gives 1 '^new findings' fuzz project/compose.yaml "$@" --seeds 1 --jobs 1 --known known
sed -n '/^new findings/{n;p;q;}' out >known
gives 0 '^known findings' fuzz project/compose.yaml "$@" --seeds 2 --jobs 1 --known known

# Of the commands, only the failing one is needed.
gives 1 'command main/serial_driver_fail on tester' explain project/compose.yaml "$@" --seed 1 --runs 6 --jobs 1
gives 1 'actions →' shrink project/compose.yaml "$@" --seed 1 -o small.lua
has serial_driver_fail small.lua
gives 1 "$failure" run small.lua --compose project/compose.yaml --images images --env STATUS=4 --fail-fast --jobs 1

# Shards add up to the whole. A variable from the environment does not keep a campaign from resuming.
set -- project/compose.yaml --images images --param duration=5s --seeds 4 --jobs 1
export STATUS=4
gives 1 '(2 runs)' fuzz "$@" --shard 1/2 --db 1.db --resume-or-start
gives 1 '(2 runs)' fuzz "$@" --shard 2/2 --db 2.db --resume-or-start
STATUS=5
gives 2 'was started with another setting of the variable STATUS$' fuzz "$@" --shard 2/2 --db 2.db --resume-or-start
gives 2 'variable STATUS has changed' fuzz --db 2.db --resume
STATUS=4
gives 1 '(2 runs)' fuzz --db 2.db --resume
unset STATUS
gives 1 '(4 runs)' merge 1.db 2.db -o merged.db
has '4  command main/serial_driver_fail in tester'

# A bundle names no file of the host unless its reader does.
cp -r "$root/scenarios/compose/fuzzer" own
cat >own/measure.lua <<'END'
experiment "start" { seeds = 2, run = function(c)
  c:compose()
  record("set_up", now())
end }
END
gives 0 '1 held' sweep own/measure.lua --compose project/compose.yaml --images images -o figures --jobs 1
gives 0 '' bundle figures -o bundle.tar.gz
gives 2 'the bundle was made with --compose' verify bundle.tar.gz
gives 0 '2 matched' verify bundle.tar.gz --compose project/compose.yaml --images images --jobs 1

# A copy of the fuzzer can be changed.
sed -i 's/^    c:end_boot()/&; expect(#project.services == 3)/' own/fuzz.lua
gives 1 'own/fuzz.lua:[0-9]*: ' fuzz own/fuzz.lua --compose project/compose.yaml --images images --seeds 1 --faults crash

# The command of the CI configuration runs.
mkdir ci
cp -r project/. ci
cp images/base.tar ci/images.tar
cd ci
gives 0 'fuzzes compose.yaml in CI' init --compose compose.yaml --shards 4
command=$(sed -n 's/.*--job-script.* \(fuzz compose.yaml .*\)/\1/p' .github/workflows/*.yml)
# shellcheck disable=SC2086 # They are separate words.
gives 0 '1 held' $command --shard 1/100 --param duration=5s --jobs 1
cd ..

# services COUNT: each asks the first one for a page.
services() {
    echo 'services:
  s1: {image: "base:1", command: httpd -f -h /etc, healthcheck: {test: [CMD, "true"], interval: 5s}}'
    for i in $(seq 2 "$1"); do
        echo "  s$i: {image: 'base:1', command: sh -c 'wget -q -O - s1/passwd; exec sleep infinity',
    depends_on: {s1: {condition: service_healthy}}}"
    done
}
services 64 >many.yaml
gives 0 '1 held' fuzz many.yaml --images images --seeds 1 --faults all --param duration=10s --db many.db
gives 0 'only exits and health checks were checked' merge many.db -o merged.db
services 65 >many.yaml
gives 2 'many.yaml:129: found more than 64 services' fuzz many.yaml --images images
finish
