#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# netem.sh PROGRAM: faults of all links of one machine, on the built-in core.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"

gives 0 '5 held' run "$here/netem.lua" --jobs 1
finish
