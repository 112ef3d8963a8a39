#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# secrets.sh PROGRAM: a driver's secret reaches its server, and no output.
set -eu
# shellcheck source=tests/servers/drivers/templates/common.sh
. "$(dirname "$0")/common.sh"

sed -i 's/^data, peers = .*/&; print("my token is", os.environ["TOKEN"]); assert len(os.environ["TOKEN"]) == 23/
  s/b"OK\\n"/b"OK " + os.environ["TOKEN"].encode() + b"\\n"/' fan.py
short 'python3 fan.py <others {name}>' ':7000 {"key":"{key}","value":"{value}"}' ':7000 {"key":"{key}"}' \
    'env = { TOKEN = secret "PEER_TOKEN" }, tolerates = { crash = false }'
stale='cli = c:client { endpoints = c[1] }; expect(cli:put("color", "yellow")); c:isolate(c[3])
  expect(cli:put("color", "purple")); c:client { endpoints = c[3] }:get("color")'

test_case "a secret that is missing or too short is refused"
unset PEER_TOKEN
plays 2 'd.lua:5: secret: the environment variable PEER_TOKEN is not set' ''
export PEER_TOKEN=abc
plays 2 'PEER_TOKEN has 3 bytes, expected at least 6' ''

test_case "every output has the variable's name in its place"
PEER_TOKEN='walrus{id}"77 <all,tusk'
mkdir made
GITHUB_STEP_SUMMARY=made/summary plays 1 '"token": ".{PEER_TOKEN}"' "$stale" \
    --html made/r.html --junit made/r.xml --json made/r.json --db made/r.db
cp out made/console
gives 1 'my token is .{PEER_TOKEN}' replay last -v --html made/run.html --export made/run.csv --trace made/run.trace \
    --perfetto made/run.json
cp out made/events
gives 1 PEER_TOKEN replay last --md
for file in out made/*; do lacks 'walrus\|tusk' "$file"; done

test_case "base64 is masked wherever the secret begins in it"
sed -i '/^data, peers = /a\
for user in "", "a", "ab": print("Basic", __import__("base64").b64encode((user + ":" + os.environ["TOKEN"] + "!").encode()).decode())' fan.py
plays 1 violated "$stale"
gives 1 Basic replay last -v
is "masked forms" 3 "$(grep -o 'Basic .\{2,4\}[$]{PEER_TOKEN}.\{1,4\}$' out | sort -u | wc -l)"

test_case "each byte is masked in any spelling of URLs and JSON"
PEER_TOKEN='Kq7Zr+Wx93/tLm P&vé2n%5'
sed -i 's/== 23/> 0/; /^data, peers = /a\
from urllib.parse import quote, quote_plus; t = os.environ["TOKEN"]; j = __import__("json").dumps(t)\
print("spelled", quote(t), quote_plus(t), quote(t, safe="").replace("%2F", "%2f"), j, j.replace("&", "\\\\u0026").replace("/", "\\\\/"))' fan.py
plays 1 violated "$stale"
gives 1 'spelled .{PEER_TOKEN} .{PEER_TOKEN} .{PEER_TOKEN} ".{PEER_TOKEN}" ".{PEER_TOKEN}"$' replay last -v

test_case "a value that was escaped twice is masked"
PEER_TOKEN='Kq7Zr"W/9+x'
sed -i '/^print("spelled"/a\
print("twice", __import__("json").dumps(j), quote(quote(t, safe=""), safe=""))' fan.py
plays 1 violated "$stale"
gives 1 'twice .*{PEER_TOKEN}.* .{PEER_TOKEN}$' replay last -v
lacks Kq7Z

test_case "a secret changes no verdict, even if values and replies contain it"
for PEER_TOKEN in yellow faultline 123456 '"value"'; do
    plays 0 '1 held' 'cli = c:client { endpoints = c[1] }; expect(cli:put("k", "a yellow 1234567"))
      expect(cli:get("k") == "a yellow 1234567")'
done

test_case "a secret in a value is masked wherever a report cuts the value"
PEER_TOKEN=Kq7ZrWx93abcdef0123456789ABCDEFG
for padding in '' 1234567890 12345678901234567890; do
    value=$padding$(echo $PEER_TOKEN | sed 's/./&" .. "/g') # The script's own text does not have it.
    plays 1 violated "cli = c:client { endpoints = c[1] }; expect(cli:put('k', \"$value\")); c:isolate(c[3])
      expect(cli:put('k', 'purple')); c:client { endpoints = c[3] }:get('k')" --json cut.json
    cp out console
    gives 1 PEER_TOKEN replay last -v --export cut.edn --export cut.mmd --html cut.html --perfetto cut.trace.json
    for file in console out cut.*; do lacks Kq7Z "$file"; done
done
finish
