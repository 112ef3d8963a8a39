#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# browser.sh PROGRAM [FOLDER]: both pages in a real browser, light and dark: no error, no request to
# anywhere, keys and links work, texts can be read. FOLDER is where pictures of them are left.
set -eu
program=$(realpath -e "$1")
here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/../.." && pwd)
pictures=${2:-}
browser=''
for name in chromium chromium-browser google-chrome; do
    # Without snapd, Ubuntu's package is only a stub.
    if "$name" --version >/dev/null 2>&1; then browser=$name && break; fi
done
if [ -z "$browser" ]; then
    echo "browser: skipped, there is no working chromium"
    exit 77
fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
failed=0

cat >"$work/case.lua" <<'LUA'
scenario "text <i>stays</i> text & \"so\" on" { seeds = 2, cluster = { members = 3 }, run = function(c)
  local cli = c:client()
  cli:put("<b>", "</script>")
  c:leader():crash()
  c:await_leader { within = 10*s }
  record("election_time", now())
  expect(cli:get("<b>") == "1", "what nobody wrote")
end }
LUA

# browse OPTION…: without network, and without most of what a browser asks of the world by itself.
# It is asked again when it ended by a fault of its own.
browse() {
    set -- --host-resolver-rules='MAP * ~NOTFOUND' --headless --disable-gpu --disable-quic --no-first-run --disable-background-networking \
        --disable-component-update --disable-sync --disable-extensions --hide-scrollbars \
        --user-data-dir="$work/user" --enable-logging=stderr --log-net-log="$work/net.json" "$@"
    [ "$(id -u)" != 0 ] || set -- --no-sandbox "$@"
    "$browser" "$@" 2>"$work/log" || "$browser" "$@" 2>"$work/log" || {
        echo "$browser ended with status $?:"
        tail -n 20 "$work/log"
        exit 1
    } >&2
}

# asked: what the page asked for, beside files. What the browser asks for by itself has no origin.
asked() {
    perl -ne 'print "$1\n" while /"initiator":"(?!not an origin")[^"]*".*?"url":"((?!file:|data:|blob:|about:)[^"]*)"/g' \
        "$work/net.json" | sort -u
}

# look NAME SCHEME: use the page, and hold what was found. The page draws by timers, for the time
# that passes here is virtual: it does not wait for the screen's next picture.
look() {
    { sed 's/requestAnimationFrame(/setTimeout(/g' "$work/$1.html" && echo "<script>" && cat "$here/browser.js" &&
        echo "</script>"; } >"$work/used.html"
    dark=$2
    set -- "$1-$2" --window-size=1280,800 --virtual-time-budget=20000 --dump-dom "file://$work/used.html"
    name=$1
    shift
    [ "$dark" = light ] || set -- --force-dark-mode --blink-settings=preferredColorScheme=0 "$@"
    browse "$@" >"$work/dom"
    found=$(perl -0ne 'print $1 if m{<output id="found">(.*?)</output>}s' "$work/dom")
    if [ "$found" != nothing ]; then
        printf '%s: %s\n' "$name" "${found:-the page did not come to its end}"
        failed=1
    fi
    if grep -E 'CONSOLE.*(rror|arning)' "$work/log"; then
        failed=1
    fi
    if asked | grep .; then
        echo "$name: asks for the above"
        failed=1
    fi
}

cd "$work"
# A page that does ask is noticed.
echo '<img src="http://nowhere.invalid/a.png">' >asks.html
browse --virtual-time-budget=1000 --dump-dom "file://$work/asks.html" >dom
[ "$(asked)" = http://nowhere.invalid/a.png ] || { echo "a page that asks for a picture was not noticed"; failed=1; }

"$program" replay case.lua --seed 1 --html run.html >said || [ $? = 1 ] || { cat said; exit 1; }
"$program" run case.lua "$root/tests/campaign/held.lua" --seeds 2 --jobs 1 --html campaign.html >said || [ $? = 1 ] || { cat said; exit 1; }
"$program" explain case.lua --seed 1 --runs 2 --html explain.html >said || [ $? = 1 ] || { cat said; exit 1; }
"$program" run "$root/scenarios/failures" --param quick=true --seeds 2 --jobs 1 --html modes.html >said || { cat said; exit 1; }
# The first two are pages of a run, and the others pages of a campaign, so each kind appears in both schemes.
look explain light
look run dark
look campaign dark
look modes light
if [ "${FAULTLINE_DEEP:-}" = 1 ]; then
    look run light
    look campaign light
    look modes dark
fi

for page in ${pictures:+run campaign modes}; do
    mkdir -p "$pictures"
    browse --window-size=1280,1600 --screenshot="$pictures/$page.png" "file://$work/$page.html" >/dev/null
done
exit "$failed"
