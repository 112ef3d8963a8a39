#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# compose.sh PROGRAM: --exhaust on services, with a volume of their own, with a shared one and with none.
set -eu
# shellcheck source=tests/servers/compose/common.sh
. "$(dirname "$0")/../../servers/compose/common.sh"
image box box:1

cat >compose.yaml <<'END'
services:
  db:
    image: box:1
    volumes: [data:/var/db]
    healthcheck: { test: grep -q ok /var/db/state, interval: 3s }
    command: [sh, -ec, "cd /var/db; test -e state || { $INIT; }; exec sleep 100000"]
volumes:
  data:
END
sed 's/^volumes:/  reader: { image: "box:1", volumes: ["data:\/in"], command: sleep 100000 }\n&/' compose.yaml >shared.yaml
sed 's|volumes: \[data:/var/db\]|working_dir: /var/db|' compose.yaml >bare.yaml
echo 'scenario "up" { run = function(c) c:compose() end }' >up.lua

# explores STATUS PATTERN FILE FAULTS INIT [OPTION]
explores() { gives "$1" "$2" run up.lua --compose "$3" --images images --exhaust "$4" --env "INIT=$5" ${6:+"$6"}; }

for file in compose.yaml shared.yaml bare.yaml; do
    explores 1 'failed: power_off of db' $file power_off 'echo ok >new; mv new state' --fail-fast
    [ $file = compose.yaml ] || [ "${FAULTLINE_DEEP:-}" = 1 ] || continue
    explores 0 'steps survived (' $file crash,power_off,blackout 'echo ok >new; sync new; mv new state'
    explores 1 'before db:[0-9]* write /var/db/state' $file crash 'echo ok >state'
    explores 0 'steps survived (' $file crash 'echo ok >new; mv new state'
    explores 1 'at  *db:[0-9]* write /var/db/new' $file disk_full 'echo ok >new || true; sync new; mv new state'
done
gives 1 'failed: crash of db' run compose.yaml --images images --faults none --exhaust crash --env 'INIT=echo ok >state' \
    --fail-fast

cat >pair.yaml <<'END'
services:
  web: { image: "box:1", command: "httpd -f -h /etc" }
  client: { image: "box:1", command: [sh, -ec, "sleep 1; $INIT; exec sleep 100000"] }
END
fetch='wget -q -O /dev/null http://web/hosts'
explores 1 'at  *client:1 send GET /hosts to web' pair.yaml reset "$fetch"
explores 0 'steps survived (' pair.yaml reset "$fetch || $fetch"
finish
