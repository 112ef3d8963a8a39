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
finish
