#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# guarantees.sh: the model and real etcd are tested against the same guarantees.lua. REWRITE=1 updates the copy.
set -eu
cd "$(dirname "$0")/../scenarios"
[ "${REWRITE:-}" != 1 ] || cp failures/guarantees.lua servers/claims/
diff failures/guarantees.lua servers/claims/guarantees.lua || {
    echo "edit scenarios/failures/guarantees.lua, then run: REWRITE=1 sh tests/guarantees.sh"
    exit 1
}
