#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# reader_public.sh PROGRAM: 85 % of other projects' manifests are read, up to the point where their images are needed.
# They are not part of the repository: $FAULTLINE_MANIFESTS has a NAME.yaml for each one that Kubernetes accepts.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
files=$(realpath -m "${FAULTLINE_MANIFESTS:-$root/../shared/outside/kubernetes}")
[ -d "$files" ] || { echo "skipped: found no $files"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
total=0 accepted=0
for file in "$files"/*.yaml; do
    total=$((total + 1))
    gives 2 '\.yaml:[0-9]' fuzz "$file"
    if grep -q 'found no image' out; then accepted=$((accepted + 1)); else cat out; fi
done
echo "accepted $accepted of $total"
[ $((100 * accepted)) -ge $((85 * total)) ] || fail "too few files were accepted"
finish
