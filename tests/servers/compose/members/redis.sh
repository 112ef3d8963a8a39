#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# redis.sh PROGRAM: a driver in Lua attaches to the services that run its server.
set -eu
# shellcheck source=tests/servers/compose/common.sh
. "$(dirname "$0")/../common.sh"
image redis redis:debian --packages redis-server,busybox
echo 'port 7000' >port.conf
printf '%s\n' 'include /port.conf' 'dir /store' 'appendonly yes' 'repl-diskless-sync-delay 0' >redis.conf
export SECRET=opensesame

# service NAME VOLUME FLAGS
service() {
    cat <<END
  $1:
    image: redis:debian
    working_dir: /store
    command: redis-server /redis.conf --requirepass \${SECRET} --masterauth \${SECRET} $3
    volumes: ["./redis.conf:/redis.conf:ro", "./port.conf:/port.conf:ro", "./$1:$2"]
    healthcheck: {test: "redis-cli -p 7000 -a \${SECRET} ping", interval: 5s}
    x-faultline: {client: {password: "\${SECRET}"}}
END
}

# pair VOLUME FLAGS: writes compose.yaml, in which the master is not the first member.
pair() {
    echo 'services:'
    service replica "$1" "$2 --replicaof master 7000"
    service master "$1" "$2"
} >compose.yaml

checks() { gives "$@" --server redis --images images --seeds 1 --jobs 1; }

echo "case: a sound pair"
pair /store '--appendfsync always'
checks 0 'are the services replica, master ' fuzz compose.yaml --param duration=15s

echo "case: a health check does not hide lost writes"
pair /other '--appendfsync always'
checks 1 'compose.yaml:6: replica (m1): its data folder /store is on no volume' fuzz compose.yaml \
    --param duration=6s --param ending=redeploy
replays 1 'is on no volume'

echo "case: the driver names a setting"
pair /store '--appendfsync no'
checks 1 'compose.yaml:5: replica (m1): it lost power without appendfsync always' fuzz compose.yaml \
    --param duration=0 --param ending=blackout
! grep "$SECRET" out || fail "the report has the password"

echo "case: a mistake in attach"
sed 's/^return driver/function driver.attach() return { port = "x" } end &/' "$root/scenarios/servers/redis/driver.lua" \
    >driver.lua
gives 2 'driver.lua:[0-9]*: attach: port: found' fuzz compose.yaml --server ./driver.lua --images images
finish
