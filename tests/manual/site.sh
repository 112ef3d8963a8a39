#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): ROOT
# site.sh ROOT: the rendered manual has every page, needs nothing remote, and can be searched as a file.
set -eu
root=$(realpath -e "$1")
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../helpers.sh"
command -v mkdocs >/dev/null || { echo "skipped: mkdocs is not installed"; exit 77; }
command -v pygmentize >/dev/null || { echo "skipped: Pygments is not installed"; exit 77; }
render=$root/scenarios/manual/site/render.py

test_case "a folder with other files is not replaced"
mkdir mine
echo kept >mine/file
! python3 "$render" mine 2>out || fail "it was accepted"
is "the file" kept "$(cat mine/file)"

test_case "every page of the manual is rendered"
python3 "$render" site >out 2>&1 || abort "rendering failed"
(cd "$root/scenarios/manual" && find . -name '[a-z]*.md' | sed 's|^\./||; s|\.md$||') >pages
while read -r name; do
    [ -s "site/scenarios/manual/$name.html" ] || fail "$name is missing"
done <pages
! grep -rl --include='*.html' '```' site/scenarios/manual >out || fail "a code block was not recognised"

test_case "each page lists the manual's pages, marks itself and leads to the next"
page=site/scenarios/manual/start/first-scenario.html
sed -n '/<nav/,/<\/nav>/p' "$page" >list
while read -r name; do has "href=\"\(\.\./\)\?${name#start/}.html\"" list; done <pages
has 'aria-current="page">Your first scenario<' list
has 'rel="next" href="faults.html"' "$page"

test_case "only the tutorial's pages are open, in reading order"
is "the open pages" 'install first-scenario faults debugging five-failures ci' \
    "$(sed -n '/<details open/,/<\/details/s/.*href="\([a-z-]*\).html.*/\1/p' list | paste -s -d ' ')"
has '<details open><summary>Reference' site/scenarios/manual/reference/faults.html

test_case "Lua is highlighted, and its calls can still be searched for"
has 'local old = c:await_leader' site/search/index.js
has '<span class="k[a-z]*">function</span>' "$page"

test_case "a block that is a file shows its name once"
has '<p class="file">slip.lua</p>' site/scenarios/manual/reference/verdicts.html
has '<code><span class="c1">-- prod.lua</span>$' site/scenarios/manual/reference/etcd.html
lacks '<p class="file">prod.lua' site/scenarios/manual/reference/etcd.html

test_case "links resolve, and nothing remote is loaded"
python3 - site >out <<'END' || fail "the site has wrong references"
import re, sys
from pathlib import Path

pages = {page.resolve(): page.read_text(encoding="utf-8") for page in Path(sys.argv[1]).rglob("*.html")}
errors = []
for page, text in pages.items():
    for tag, address in re.findall(r'<(\w+) [^>]*?(?:href|src|action)="([^"]*)"', text):
        if tag == "a" and address.startswith("http"):
            continue
        path, _, anchor = address.partition("#")
        target = (page.parent / path).resolve() if path else page
        if not target.is_file() or (anchor and f'id="{anchor}"' not in pages[target]):
            errors.append(f"{page}: {address}")
print(*errors, sep="\n")
sys.exit(bool(errors))
END

test_case "the search needs no web server"
if chromium --version >/dev/null 2>&1; then
    # Chromium cannot use its sandbox as root.
    sandbox=
    [ "$(id -u)" != 0 ] || sandbox=--no-sandbox

    # best QUERY COUNT: the addresses of the first results.
    best() {
        # shellcheck disable=SC2086 # The option may be absent.
        chromium --headless $sandbox --disable-gpu --disable-background-networking --user-data-dir="$work/profile" \
            --dump-dom "file://$work/site/scenarios/manual/index.html?q=$1" 2>out |
            grep -o '<h3><a href="[^"]*' | head -n "$2" | cut -d '"' -f 2
    }
    is "the first result" ../../scenarios/manual/reference/verdicts.html#a-fault-outlasted-the-healing \
        "$(best fault+outlasted+healing 1)"
    best partition 3 >results
    has 'manual/reference/faults.html' results
    best failed+bootstrap 3 >results
    has 'manual/start/five-failures.html' results
    best exit+code 3 >results
    has 'manual/reference/\(exits\|verdicts\).html' results

    test_case "a question finds a section that lacks some of its words, and punctuation is no syntax"
    best 'what+is+the+maximum+number+of+nodes,+xyzzy%3F' 4 >results
    has 'manual/reference/limits.html#size-limits' results
    best 'c:cut%5E+~asymmetric' 4 >results
    has 'manual/reference/faults.html#asymmetric' results
fi
finish
