#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# lists.sh PROGRAM: the fuzzer reference lists what scenarios/swarm defines. REWRITE=1 updates it.
command -v python3 >/dev/null || { echo "skipped: python3 is not installed"; exit 77; }
here=$(cd "$(dirname "$0")" && pwd)
exec python3 "$here/fuzzer_lists.py" "$1" "$here/../../.."
