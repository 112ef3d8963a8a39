# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Shared by the tests of --cluster, whose first argument is the program.
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"
cp "$here"/*.lua "$here"/*.txt .
ln -s "$here/../../../scenarios" .

describe() { printf 'return {\n%s\n}\n' "$1" >d.lua; }

# table STATUS PATTERN ARGUMENT…
table() {
    wanted=$1 text=$2
    shift 2
    gives "$wanted" "$text" run --cluster d.lua --seeds 1 --jobs 1 "$@"
}

# metric NAME LEAST MOST: the median of that metric in r.json.
metric() {
    python3 - "$@" <<'END' || fail "$1 is not between $2 and $3"
import json, sys
found = [s["metrics"][sys.argv[1]]["median"] for s in json.load(open("r.json"))["scenarios"] if sys.argv[1] in s["metrics"]]
sys.exit(None if found and float(sys.argv[2]) <= found[0] <= float(sys.argv[3]) else f"found {found}")
END
}
