#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# limited.sh SECONDS COMMAND…: limit the CPU time of each process of a test. Unlike a wall-clock timeout,
# this does not depend on machine load.
set -eu
# ulimit -t is not POSIX, but dash and bash have it.
# shellcheck disable=SC3045
ulimit -t "$1"
shift
exec "$@"
