#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC CXX
# tools.sh PROGRAM: gcov and AddressSanitizer work on a core, by the manual's commands.
set -eu
# shellcheck source=tests/world/guest/common.sh
. "$(dirname "$0")/common.sh"
compiler=gcc
asan=$(gcc -print-file-name=libasan.so 2>/dev/null || true)
if [ ! -f "$asan" ]; then
    echo "skipped: gcc or its libasan is not installed"
    exit 77
fi
cp "$here/runtime.c" .

build --coverage runtime.c
gives 0 held run "$here/idle.lua" --core ./core.so --jobs 2
gcov -t ./*.gcda >out
grep -q '^ *18:.*once per incarnation' out || fail "gcov does not count 3 runs of 6 incarnations"

build -fsanitize=address runtime.c
printf '#!/bin/sh\nLD_PRELOAD="%s" exec "%s" "$@"\n' "$asan" "$faultline" >preloaded
chmod +x preloaded
faultline=./preloaded
core 0 held "$here/idle.lua" --verify
for case in overflow:heap-buffer-overflow memset:heap-buffer-overflow stack:stack-buffer-overflow \
    global:global-buffer-overflow freed:heap-use-after-free twice:heap-use-after-free; do
    line=$(grep -nF "/* ${case%:*} */" runtime.c | cut -d: -f1)
    core 1 "^assertion: .*AddressSanitizer: ${case#*:} in misuse_memory at .*runtime.c:$line" "$here/idle.lua" \
        --seeds 2 --core-options "${case%:*}"
done
finish
