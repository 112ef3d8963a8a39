# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Moves to an empty repository, with the program on PATH as `faultline`.
here=$(cd "$(dirname "$0")" && pwd)
root=${here%/tests/*}
if [ "$(uname -m)" != x86_64 ]; then
    echo "skipped: real programs need x86-64"
    exit 77
fi
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"
mkdir -p tools/bin project/.git
ln -s "$faultline" tools/bin/faultline
export XDG_CACHE_HOME="$work/cache" PATH="$work/tools/bin:$PATH"
cd project || exit

# needs COMMAND…: skips the test unless it succeeds.
needs() { "$@" >/dev/null 2>&1 || skip "needs $*"; }

# json FILE EXPRESSION: evaluates it for the report's only scenario, `s`.
json() { python3 -c 'import json, sys; s = json.load(open(sys.argv[1]))["scenarios"][0]; print(eval(sys.argv[2]))' "$@"; }
