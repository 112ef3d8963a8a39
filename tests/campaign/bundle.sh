#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (sanitized): PROGRAM
# bundle.sh PROGRAM: what a sweep left is packed with all that it takes to make it again, and is made again
# where nothing else of it is; what was changed on the way is named.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../helpers.sh"

mkdir -p author/scripts
cp "$here/grid.lua" author/scripts
printf 'return random and 7\n' >author/scripts/later.lua
cat >author/scripts/more.lua <<'LUA'
experiment "what is required later, and a parameter's" {
  seeds = 3,
  cluster = { members = 1 },
  run = function() record("drawn", require("later") * random(9) + param("more", 0)) end,
}
LUA
cd author
"$program" sweep scripts "$PWD/../author/scripts/more.lua" -o figures --seeds 2 --param more=5 --tables >said || [ $? = 1 ]
"$program" sweep scripts "$PWD/../author/scripts/more.lua" -o figures --param more=5 --tables >said
ends_saying 0 paper.tar.gz bundle figures/ -o ../paper.tar.gz
ends_saying 0 again.tar.gz bundle figures -o ../again.tar.gz
ends_saying 2 "already exists" bundle figures -o ../again.tar.gz
ends_saying 2 "found no such file" bundle scripts -o ../none.tar.gz
cd ..
mv author gone
mkdir one two
tar -xzf paper.tar.gz -C one
tar -xzf again.tar.gz -C two
diff -r one/paper two/again
(cd one/paper && sha256sum --quiet -c SHA256SUMS) || fail "the files differ"

ends_saying 0 "34 of 34 runs were repeated: 34 matched; all tables matched" verify paper.tar.gz --jobs 1
ends_saying 0 "runs were repeated" verify one/paper --sample 2/10 --jobs 1
grep -q "^[1-9] of 34 runs" said || fail "expected a sample: $(cat said)"
# A value that nobody measured, and then sums that agree with it.
sqlite3 one/paper/results.db "UPDATE metric SET value = -1 WHERE seed = 2 AND name = 'drawn'"
ends_saying 2 "results.db: does not match its checksum" verify one/paper
(cd one/paper && sed -i "s/^.*  results.db/$(sha256sum <results.db | cut -c 1-64)  results.db/" SHA256SUMS)
ends_saying 1 "differs: \"what is required later, and a parameter's\" seed 2: drawn -1.0, now" verify one/paper
says "this is faultline"
ends_saying 2 "expected a bundle" verify "$here/grid.lua"
ends_saying 2 "expected a bundle" verify nothing.tar.gz
tar -czPf escaping.tar.gz --transform 's|^|paper/../|' paper.tar.gz
ends_saying 2 "found no readable archive" verify escaping.tar.gz

test_case "a fuzzer's runs are repeated wherever its campaign ended, with its accepted findings"
mkdir fuzzing
cd fuzzing
cat >own.lua <<'LUA'
for _, name in ipairs { "first", "second" } do
  fuzzer(name) { cluster = { members = 1 }, steps = { put = function(run, m)
    run.client(m):put("k", name)
    expect(run.c:seed() ~= 4, "accepted")
    expect(run.c:seed() ~= 6 or name == "first", "new")
  end } }
end
LUA
echo 'expect: *accepted*' >known.txt
gives 1 '(8 runs, 2 with known' fuzz own.lua --seeds 3..1000 --fail-fast --known known.txt --param duration=3 --jobs 1 --db night.db
mv known.txt away.txt
gives 2 'cannot read known.txt' bundle night.db
mv away.txt known.txt
gives 0 '^night.tar.gz: written' bundle night.db
rm own.lua known.txt
gives 0 '^8 of 8 runs were repeated: 8 matched$' verify night.tar.gz --jobs 1

test_case "a fuzzer's run that differs is named"
tar -xzf night.tar.gz
sqlite3 night/results.db "UPDATE run SET digest = 'other' WHERE seed = 5 AND scenario = 2"
(cd night && sed -i "s/^.*  results.db/$(sha256sum <results.db | cut -c 1-64)  results.db/" SHA256SUMS)
gives 1 '^differs: "second" seed 5: digest other' verify night --jobs 1

test_case "a sweep needs its folder, and a campaign of run is refused"
gives 2 "found a sweep's results file" bundle ../two/again/results.db -o sweep.tar.gz
runs 0 '1 held' 'expect(c:await_leader())'
gives 0 '1 held' run case.lua --seeds 1 --db run.db
gives 2 'expected those of faultline sweep or fuzz' bundle run.db
finish
