#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: ROOT
# diagram.sh SOURCE-FOLDER: the diagram in ending.c shows the phases of its code.
set -eu
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../../helpers.sh"
code=$program/sim/world/ending/ending.c

test_case "the diagram has every phase, and no other"
is "the phases" "$(grep '^enum phase' "$code" | grep -o '[A-Z_]\{2,\}' | sort)" \
    "$(grep -A 2 'SCRIPT ─▶' "$code" | grep -o '[A-Z_]\{2,\}' | sort)"
finish
