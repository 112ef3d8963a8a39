#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# names.sh PROGRAM: unusual names and paths survive reports, replay lines and bundles.
# shellcheck source=tests/campaign/harness.sh
. "$(dirname "$0")/harness.sh"

cat >./-texts.lua <<'LUA'
for _, name in ipairs { "<b>]]> `a` $(b) 'c' \"d\" \\ %s é \u{FFFE} \u{FFFF} \u{2028} \u{85} !x",
                        "two\nlines\ttab \27[31m", "-dash", "-Gr\246\223e", "ends\n" } do
  scenario(name) { cluster = { members = 1 }, run = function(c) c:await_leader { within = 1*us } end }
end
LUA
exits 1 faultline run --seeds 1 --jobs 1 --junit t.xml --json t.json -- -texts.lua
xmllint --noout t.xml
for slot in 0 1 2 3 4; do
    line=$(sqlite3 :memory: "SELECT value FROM json_tree(CAST(readfile('t.json') AS TEXT))
        WHERE key = 'replay' LIMIT 1 OFFSET $slot")
    exits 1 sh -c "$line"
done
exits 1 faultline shrink ./-texts.lua --seed 1 --jobs 1 --scenario "$(printf 'two\nlines\ttab \033[31m')" -o small.lua
says "100 of 100 other seeds" small.lua
exits 1 faultline run small.lua --seed 1

# A printed replay line also works when the program is not on PATH.
mkdir "my build"
ln -s "$program" "my build/faultline"
exits 1 env PATH=/nowhere CI=true "my build/faultline" run param.lua --seed 1 --param good=0
exits 1 env PATH=/nowhere /bin/sh -c "$(grep -F ' replay param.lua ' "$work/said")"

mkdir temporary
for name in ./-x.lua "$(printf 'new\nline.lua')" 'back\slash.lua' "$(printf 'Gr\366.lua')"; do
    rm -rf figures figures.tar.gz
    cp experiment.lua "$name"
    exits 0 faultline sweep "$name" --filter "" -o figures --tables --jobs 1
    exits 0 faultline bundle figures
    exits 0 env TMPDIR=temporary faultline verify figures.tar.gz --jobs 1
    tar -xzf figures.tar.gz
    (cd figures && sha256sum --quiet -c SHA256SUMS)
done

cat >slugs.lua <<'LUA'
for i, name in ipairs { "выборы", "задержка", "experiment 2", "a 2", "a", "A", ("x"):rep(90), ("x"):rep(91) } do
  experiment(name) { seeds = 1, cluster = { members = 1 }, run = function() record("v", i) end }
end
LUA
exits 0 faultline sweep slugs.lua -o slugs --tables --jobs 1
equal 8 "$(cat slugs/*.csv | grep -c '^1,v,[1-8],0$')"
finish
