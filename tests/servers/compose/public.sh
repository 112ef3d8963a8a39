#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# public.sh PROGRAM: 95 % of other projects' files are read, up to the point where their images are needed.
# They are not part of the repository: $FAULTLINE_COMPOSE_FILES has one NAME/compose.yaml for each.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
files=$(realpath -m "${FAULTLINE_COMPOSE_FILES:-$root/../shared/outside/compose}")
[ -d "$files" ] || { echo "skipped: found no $files"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
total=0 accepted=0
for file in "$files"/*/compose.yaml; do
    total=$((total + 1))
    gives 2 'compose.yaml:[0-9]' fuzz "$file" --allow-bind /
    if grep -q 'found no image' out; then accepted=$((accepted + 1)); else cat out; fi
done
echo "accepted $accepted of $total"
[ $((100 * accepted)) -ge $((95 * total)) ] || fail "too few files were accepted"
finish
