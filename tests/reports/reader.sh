#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM chromium
# test firefox (slow, unsanitized): PROGRAM firefox-esr
# reader.sh PROGRAM BROWSER: the pages of a run, a failure and a sweep, from a file: address in a window of 1366 by 650.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
browser=$2
# shellcheck source=tests/helpers.sh
. "$here/../helpers.sh"
"$browser" --version >/dev/null 2>&1 || skip "there is no working $browser"

open_in_chromium() {
    set -- --host-resolver-rules='MAP * ~NOTFOUND' --headless --disable-gpu --disable-quic --no-first-run \
        --disable-background-networking --disable-component-update --disable-sync --user-data-dir="$PWD/user" \
        --window-size=1366,650 --virtual-time-budget=10000 --dump-dom "$1"
    [ "$(id -u)" != 0 ] || set -- --no-sandbox "$@"
    chromium "$@" >dom 2>log || chromium "$@" >dom 2>log
    sed -n '/<output>/,$p' dom | sed 's/&amp;/\&/g' >out
}

# Firefox does not end by itself. It stays offline, and looks up no name.
open_in_firefox() {
    rm -rf profile && mkdir profile
    printf 'user_pref("%s", true);\n' browser.dom.window.dump.enabled network.dns.disabled >profile/user.js
    HOME=$PWD MOZ_HEADLESS_WIDTH=1366 MOZ_HEADLESS_HEIGHT=650 \
        timeout 120 "$browser" --headless --no-remote --offline --profile "$PWD/profile" "$1" >out 2>log &
    while ! grep -q '^end of the report' out && kill -0 $! 2>/dev/null; do sleep 0.2; done
    kill $! 2>/dev/null || true
    wait $! || true
}

# reads PAGE [FRAGMENT]: leaves what reader.js has seen in `out`. Virtual time does not wait for the screen.
reads() {
    used=${1%.html}-used.html
    { sed 's/requestAnimationFrame(/setTimeout(/g' "$1" && echo "<script>" && cat "$here/reader.js" && echo "</script>"; } >"$used"
    : >out
    "open_in_${browser%-esr}" "file://$PWD/$used${2:-}"
    has '^end of the report$'
    lacks '^error: '
}

cat >stale.lua <<'LUA'
scenario "a local read is fresh" { cluster = { members = 11 }, run = function(c)
  local old = c:await_leader()
  c:client():put("color", "red")
  c:isolate(old)
  local new = c:await_leader { other_than = old }
  c:client { endpoints = new }:put("color", "blue")
  local color = c:client { endpoints = old }:get("color", { serializable = true })
  expect(color == "blue")
end }
LUA
command="faultline replay stale.lua --seed 1 --scenario 'a local read is fresh'"

test_case "the page of a run"
gives 1 '^why: ' replay stale.lua --seed 1 --html run.html
marks=$(sed -n 's/^\([> ]\) *[0-9]*\.[0-9]*s .*/\1/p' out | tr -d '\n')
reads run.html
is "the console's rows and marks" "$marks" "$(sed -n 's/^row: .*/ /p; s/^marked row: .*/>/p' out | tr -d '\n')"
has '^marked row: expect(color == "blue")$'
has "^copied: $command\$"
has "^rows that select another machine's event: 0$"
has '^find "cut off": [1-9]'
has '^find "isolate": 1$'
has '^lanes out of reach: 0$'
has '^captions on roles: 0$'
lacks ': false$'

test_case "its address keeps the view"
view=$(grep '^view: ' out)
has '^view: .*linear time | events | leads | ' out
reads run.html "$(sed -n 's/^address: //p' out)"
is "the view" "$view" "$(grep '^view: ' out)"

test_case "the page of a failure"
gives 1 '^why: ' run stale.lua --seed 1 --html failed.html
has '>1 script and its' failed.html
reads failed.html
has "^copied: $command\$"
has '^pixels between the lines of why: 0$'
lacks ': false$'

test_case "the page of a sweep"
cat >grid.lua <<'LUA'
experiment "wait by size" { grid = { size = { 1, 10, 100 } }, seeds = 12, cluster = { members = 1 },
  run = function(c, p) record("wait", p.size * 0.01 + c:seed() * 0.0001) end,
  figure = { x = "size", y = "wait", y_unit = "ms", log_x = true } }
LUA
mkdir pages
gives 0 'median of wait: 100.6 ms' sweep grid.lua -o 'the folder' --html pages/sweep.html --jobs 1
interval=$(awk -F, '$1 == 10 && $3 == "median" { print $6 * 1000 " ms (" $7 * 1000 " to " $8 * 1000 ")" }' 'the folder'/*.intervals.csv)
has "<td>$interval</td>" 'the folder/index.html'
has 'href="../the%20folder/wait-by-size.pdf"' pages/sweep.html
cp 'the folder/index.html' index.html
reads index.html
has '^pointed at: size 100, wait 1000.6 ms '
has "^one to the left: size 10, wait $interval\$"
has '^readings beside their markers: 0$'
for ending in csv intervals.csv svg pdf; do has "^link: wait-by-size.$ending\$"; done
sed -n 's/^link: //p' out >links
while read -r link; do [ -s "the folder/$link" ] || fail "the page links to $link, which is missing"; done <links
finish
