#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# readme.sh ROOT PROGRAM [PAGE…]: run the examples of the manual, or of those pages; manual.py describes the markup.
command -v python3 >/dev/null || { echo "skipped: python3 is not installed"; exit 77; }
root=$1
shift
exec python3 "$root/tests/docs/manual.py" "$@"
