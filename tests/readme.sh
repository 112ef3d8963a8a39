#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# readme.sh ROOT PROGRAM: run the examples of the README and the manual; manual.py describes the markup.
command -v python3 >/dev/null || { echo "skipped: python3 is not installed"; exit 77; }
exec python3 "$1/tests/docs/manual.py" "$2"
