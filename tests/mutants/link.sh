#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# link.sh BUILD FOLDER: link the program of BUILD into FOLDER, with the objects in FOLDER/patched.
set -eu
build=$1 out=$2 program=faultline
rm -f "$out/$program"

cd "$build"
if [ -f build.ninja ]; then
    link=$(ninja -t commands -s "$program" | sed -e 's/^: && //' -e 's/ && .*//')
else
    link=$(cat CMakeFiles/faultline.dir/link.txt)
fi
# Link-time optimisation takes half a minute, but slim libraries cannot be linked without it.
grep -q '^FAULTLINE_SLIM_LTO:.*=ON' CMakeCache.txt && lto=-flto=auto || lto=-fno-lto
# shellcheck disable=SC2016 # eval expands $out.
link=$(printf '%s\n' "$link" | sed -e 's/ -Wl,--dependency-file=[^ ]*//' -e 's/ -Xlinker --dependency-file=[^ ]*//' \
    -e "s| -o $program |"' -o "$out/$program" "$out"/patched/*.o |')
# gold is faster, but some systems lack it.
eval "$link $lto -fuse-ld=gold" 2>/dev/null || eval "$link $lto"
