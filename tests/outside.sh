#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# outside.sh BUILD: the installed program works without a checkout: it finds its scenarios by name,
# initialises a project, and has its man page and completions.
set -eu
build=$(realpath -e "$1")
tests=$(realpath -e "$(dirname "$0")")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cmake --install "$build" --prefix "$work/usr" >/dev/null
mkdir "$work/home"
cd "$work/home"
PATH=$work/usr/bin:$PATH
share=$work/usr/share

wrong() {
    echo "outside: $1"
    [ ! -e out ] || cat out
    exit 1
}

# ends STATUS TEXT COMMAND…: the command must exit with STATUS and print TEXT.
ends() {
    expected=$1
    text=$2
    shift 2
    status=0
    "$@" >out 2>&1 || status=$?
    [ "$status" = "$expected" ] || wrong "found status $status of $*, expected $expected"
    grep -q -e "$text" out || wrong "found this of $*, expected in it: $text"
    rm out
}

# Build products in scenarios/ must not be installed.
source=$(realpath "$tests/..")
if git -C "$source" ls-files --cached --others --exclude-standard scenarios >listed 2>/dev/null; then
    (cd "$share/faultline" && find scenarios -type f) | sort >found
    sort listed | comm -13 - found >out
    [ ! -s out ] || wrong "found files among the installed scenarios that are not in the repository"
    rm out
fi

ends 0 "held, 0 did not" faultline run failures --filter "failed leader" --seeds 1
ends 0 "01-first.lua" faultline list examples
ends 0 "01-first.lua" faultline list scenarios/examples/01-first.lua
ends 0 "failures" faultline list
ends 2 "nowhere: no such file" faultline run nowhere

ends 0 "first scenario" faultline init mine
ends 0 "held" faultline run mine/scenarios --seeds 2
ends 2 "already exists" faultline init mine
for file in .luarc.json faultline.d.lua .github/workflows/faultline.yml; do
    [ -s "mine/$file" ] || wrong "found no $file after init"
done
cmp mine/faultline.d.lua "$share/faultline/scenarios/faultline.d.lua"
ends 0 "gitlab-ci.yml" faultline init other --ci gitlab
# Local scenarios take precedence over installed ones of the same name.
mkdir -p failures
cp mine/scenarios/first.lua failures
ends 0 "failures/first.lua" faultline list failures

gzip -dc "$share/man/man1/faultline.1.gz" >page
for option in '\\-\\-seeds' '\\-\\-core' '\\-\\-ci'; do
    grep -q -e "$option" page || wrong "found no $option in the manual page"
done
# completed WORD…: what bash offers for the last of these words.
completed() {
    bash -c '. "$0"; COMP_WORDS=(faultline "$@"); COMP_CWORD=$#; _faultline; echo "${COMPREPLY[*]}"' \
        "$share/bash-completion/completions/faultline" "$@"
}
[ "$(completed sh)" = shrink ] || wrong "found $(completed sh) as completion of sh, expected shrink"
[ "$(completed replay --disk)" = --disks ] ||
    wrong "found $(completed replay --disk) as completion of replay --disk, expected --disks"
[ -z "$(completed run fail)" ] || wrong "found $(completed run fail) for a path, expected bash to look for files"
for shell in zsh fish; do
    file=$(find "$share/$shell" -type f)
    grep -q seeds "$file" || wrong "found no option in the completion for $shell"
    ! command -v "$shell" >/dev/null 2>&1 || "$shell" -n "$file" || wrong "$shell does not take its completion"
done
