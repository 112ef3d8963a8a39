#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): BUILD CC
# installed.sh BUILD CC: only the core's headers are installed, each compiles on its own, and the links between pages work.
set -eu
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../../helpers.sh"
install_build

docs=usr/share/doc/faultline
grep -o '](\([^)#]*\)' $docs/README.md | cut -c 3- | grep -v '^http' >links || fail "the README has no link"
while read -r link; do
    [ -e "$docs/$link" ] || fail "the README's link to $link is dead"
done <links

[ -x usr/share/faultline/scenarios/servers/ovsdb/start.sh ] || fail "a script of a driver is not executable"
grep -ro --include='*.md' '](\([^)#]*\.md\)' usr/share/faultline/scenarios/manual | sed 's|[^/]*\.md:](||' | sort -u >links
has '/reference/' links
while read -r link; do
    case $link in *http*) continue ;; esac
    [ -e "$link" ] || fail "the manual's link to $link is dead"
done <links

cd usr/include/faultline
find . -name '*.h' | sort >"$work/headers"
{ echo ./core.h && "$2" -MM -I. core/library.h | tr -s '\\ ' '\n' | sed -n 's|^core/|./&|p'; } | sort -u >"$work/reached"
find . -type f | sort | cmp - "$work/reached" || fail "the installed headers are not those that core.h and library.h include"
is "the libraries" libfaultline_core.a "$(find "$work/usr" -name '*.a' -printf %f)"
while read -r header; do
    echo "#include \"${header#./}\"" | "$2" -std=c17 -fsyntax-only -I. -x c - || fail "$header does not compile"
done <"$work/headers"
finish
