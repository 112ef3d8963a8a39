#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# nights.sh PROGRAM: the job's status on generated sequences of nights; nights.py has the model.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"
requires python3
unset GITHUB_ACTIONS GITHUB_EVENT_NAME CI_PIPELINE_SOURCE
export XDG_CACHE_HOME="$work/cache"

sequences=3
[ "${FAULTLINE_DEEP:-}" != 1 ] || sequences=200
command_gives 0 '^no status differs' python3 -B "$here/nights.py" "$faultline" $sequences
tail -n 1 out
finish
