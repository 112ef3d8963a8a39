#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): BUILD
# outside.sh BUILD: the installed program works without a checkout: it finds its scenarios by name,
# initialises a project, and has its man page and completions.
set -eu
source=$(realpath -e "$(dirname "$0")/../../..")
# shellcheck source=tests/helpers.sh
. "$source/tests/helpers.sh"
install_build
mkdir home
cd home
share=$work/usr/share

# Build products in scenarios/ must not be installed.
if git -C "$source" ls-files --cached --others --exclude-standard scenarios >listed 2>/dev/null; then
    (cd "$share/faultline" && find scenarios -type f) | sort >found
    sort listed | comm -13 - found >out
    [ ! -s out ] || fail "found files among the installed scenarios that are not in the repository"
fi

gives 0 "held, 0 did not" run failures --filter "failed leader" --seeds 1
gives 0 "01-first.lua" list examples
gives 0 "01-first.lua" list scenarios/examples/01-first.lua
gives 0 "failures" list
gives 2 "nowhere: no such file" run nowhere

gives 0 "first scenario" init mine
gives 0 "held" run mine/scenarios --seeds 2
gives 0 "already exists" init mine
for file in .luarc.json faultline.d.lua .github/workflows/faultline.yml; do
    [ -s "mine/$file" ] || fail "found no $file after init"
done
cmp mine/faultline.d.lua "$share/faultline/scenarios/faultline.d.lua"
gives 0 "gitlab-ci.yml" init other --ci gitlab
# Local scenarios take precedence over installed ones of the same name.
mkdir -p failures
cp mine/scenarios/first.lua failures
gives 0 "failures/first.lua" list failures

gzip -dc "$share/man/man1/faultline.1.gz" >page
for option in '\\-\\-seeds' '\\-\\-core' '\\-\\-ci'; do
    has "$option" page
done
# completed WORD…: what bash offers for the last of these words.
completed() {
    bash -c '. "$0"; COMP_WORDS=(faultline "$@"); COMP_CWORD=$#; _faultline; echo "${COMPREPLY[*]}"' \
        "$share/bash-completion/completions/faultline" "$@"
}
is "the completion of sh" shrink "$(completed sh)"
is "the completion of replay --disk" --disks "$(completed replay --disk)"
is "the completion of a path, which is left to bash" '' "$(completed run fail)"
for shell in zsh fish; do
    file=$(find "$share/$shell" -type f)
    has seeds "$file"
    ! command -v "$shell" >/dev/null 2>&1 || "$shell" -n "$file" || fail "$shell does not take its completion"
done
finish
