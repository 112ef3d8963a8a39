#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: ROOT
# diagram.sh SOURCE-FOLDER: the manual shows the end of a run as ending.c has it.
set -eu
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../../helpers.sh"
code=$program/sim/world/ending/ending.c manual=$program/scenarios/manual/architecture.md

test_case "both have the same diagram"
is "the diagram" "$(grep -A 2 'SCRIPT ─▶' "$code" | cut -c 8-)" "$(grep -A 2 '^SCRIPT ─▶' "$manual")"

test_case "it has every phase, and no other"
is "the phases" "$(grep '^enum phase' "$code" | grep -o '[A-Z_]\{2,\}' | sort)" \
    "$(grep -A 2 '^SCRIPT ─▶' "$manual" | grep -o '[A-Z_]\{2,\}' | sort)"
finish
