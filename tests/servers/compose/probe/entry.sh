#!/usr/bin/dumb-init /bin/sh
# shellcheck shell=sh
# Starts as root, takes over its volume, and runs itself again as another user.
set -e
if [ "$(id -u)" = 0 ]; then
    chown app /shared
    exec gosu app sh "$0"
fi
trap 'touch /shared/stopped; exit' TERM
id -u >/shared/entered
sleep infinity &
wait
