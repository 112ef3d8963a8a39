# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Shared by the tests of this folder, whose first argument is the program.
here=$(cd "$(dirname "$0")" && pwd)
root=${here%/tests/*}
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
[ "$(uname -m)" = x86_64 ] || skip "server binaries need x86-64"
[ -x /usr/bin/python3 ] || skip "needs /usr/bin/python3"
unset FAULTLINE_BOOT_CACHE # Commands with the same driver and options share a first boot.
export XDG_CACHE_HOME="$work/cache"

# declare_raft DRIVER: writes raft.lua, which is that driver with `protocol = "raft"`.
declare_raft() { echo "local d = require '${1%.lua}'; d.protocol = 'raft'; return d" >raft.lua; }

# operand NAME: prints that operand of the first failure in report.json.
operand() {
    python3 -c 'import json, sys
finding = json.load(open("report.json"))["scenarios"][0]["failures"][0]["finding"]
print(*[operand["value"] for operand in finding["operands"] if operand["name"] == sys.argv[1]])' "$1"
}
