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

# command_of PATH: the command that compiles a source, up to its output.
command_of() {
    FILE=$1 perl -ne '
        $command = $1 =~ s/\\(.)/$1/gr if /^\s*"command": "(.*?) -o /;
        if (/^\s*"file": "\Q$ENV{FILE}\E"/) { print $command; exit }' "$build/compile_commands.json"
}

# group_of PATH: the source of a unity build that includes it.
group_of() {
    sed -n 's|^ *"file": "\(.*/Unity/.*\)",*$|\1|p' "$build/compile_commands.json" | tr '\n' '\0' |
        xargs -0 -r grep -lF "\"$1\"" || true
}

# compile FILE: compile a file of the tree or its group, preferring the patched copy of it and of its headers.
compile() {
    input=$out/patched/$1
    [ -f "$input" ] || input=$source/$1
    object=$out/patched/$(echo "$1" | tr / _).o
    command=$(command_of "$source/$1")
    if [ -z "$command" ]; then
        group=$(group_of "$source/$1")
        object=$out/patched/${group##*/}.o
        if [ -z "$group" ] || [ -e "$object" ]; then return 0; fi
        command=$(command_of "$group")
        OLD=$source/$1 NEW=$input perl -pe 's/"\Q$ENV{OLD}\E"/"$ENV{NEW}"/' "$group" >"${object%.o}"
        input=${object%.o}
    fi

    eval "set -- $command"
    # A mutant may cause warnings, but not these: its bug would then be another one, and gcc 14 refuses them.
    "$@" -Wno-error -Werror=implicit -Werror=int-conversion -Werror=incompatible-pointer-types \
        -fno-lto -iquote "$out/patched" -o "$object" -c "$input"
}
case $file in
*.c) compile "$file" ;;
*.lua)
    # The table of modules is generated again, from a copy of all Lua files.
    (cd "$source" && find sim -name '*.lua' ! -path "$file" -exec cp --parents -t "$out/patched" {} +)
    cmake -D ROOT="$out/patched" -D OUTPUT="$out/patched/text.c" -P "$source/sim/script/modules.cmake"
    "${CC:-cc}" -I "$source" -c -o "$out/patched/text.o" "$out/patched/text.c"
    ;;
*)
    # A patched header may affect any library source.
    (cd "$source" && find core sim reports -name '*.c' ! -path 'sim/cmd/*' ! -name '*interpose*') |
        while read -r each; do compile "$each"; done
    ;;
esac

exec sh "$here/link.sh" "$build" "$out"
