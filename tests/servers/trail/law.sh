#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# law.sh PROGRAM: see law.py.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"
export CI=true # The console then has the whole replay line.
unset FAULTLINE_BOOT_CACHE # Commands with the same driver and options share a first boot.
export XDG_CACHE_HOME="$work/cache"
[ "$(uname -m)" = x86_64 ] || skip "server binaries need x86-64"
cp "$here/copier.py" .
command_gives 0 '^seed ' python3 -B "$here/law.py" "$faultline"
finish
