#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# build.sh BUILD MUTANT FOLDER: build FOLDER/faultline with one mutant applied.
#
# Compiles only the patched file and relinks with BUILD's own commands. The patched object precedes
# the libraries, so the linker never extracts the original. BUILD and the source tree are not modified.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
build=$(realpath -e "$1")
mkdir -p "$3"
out=$(realpath -e "$3")
rm -f "$out/faultline"

source=$(sed -n 's/^CMAKE_HOME_DIRECTORY:INTERNAL=//p' "$build/CMakeCache.txt")
file=$(perl "$here/apply.pl" --get file "$2")
rm -rf "$out/patched"
mkdir -p "$out/patched/$(dirname "$file")"
cp "$source/$file" "$out/patched/$file"
perl "$here/apply.pl" "$2" "$out/patched"

# compile FILE: compile a file of the tree, preferring the patched copy of it and of its headers.
compile() {
    command=$(FILE=$source/$1 perl -ne '
        $command = $1 =~ s/\\(.)/$1/gr if /^\s*"command": "(.*?) -o /;
        if (/^\s*"file": "\Q$ENV{FILE}\E"/) { print $command; exit }' "$build/compile_commands.json")
    [ -n "$command" ] || return 0
    input=$out/patched/$1
    [ -f "$input" ] || input=$source/$1
    object=$out/patched/$(echo "$1" | tr / _).o
    eval "set -- $command"
    # A mutant may cause warnings, but not these: its bug would then be another one, and gcc 14 refuses them.
    "$@" -Wno-error -Werror=implicit -Werror=int-conversion -Werror=incompatible-pointer-types \
        -fno-lto -iquote "$out/patched" -o "$object" -c "$input"
}
case $file in
*.c) compile "$file" ;;
*)
    # A patched header may affect any library source.
    (cd "$source" && find core sim reports -name '*.c' ! -path 'sim/cmd/*' ! -name '*interpose*') |
        while read -r each; do compile "$each"; done
    ;;
esac

cd "$build"
if [ -f build.ninja ]; then
    link=$(ninja -t commands -s faultline | sed -e 's/^: && //' -e 's/ && .*//')
else
    link=$(cat CMakeFiles/faultline.dir/link.txt)
fi
# Link-time optimisation takes half a minute, but slim libraries cannot be linked without it.
grep -q '^FAULTLINE_SLIM_LTO:.*=ON' CMakeCache.txt && lto=-flto=auto || lto=-fno-lto
# shellcheck disable=SC2016 # eval expands $out.
eval "$(printf '%s\n' "$link" | sed -e 's/ -Wl,--dependency-file=[^ ]*//' -e 's/ -Xlinker --dependency-file=[^ ]*//' \
    -e 's| -o faultline | -o "$out/faultline" "$out"/patched/*.o |') $lto"
