#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# command.sh PROGRAM CC: what a program sees under `faultline test`, and what the command reports.
# shellcheck disable=SC2016
set -eu
# shellcheck source=tests/cmd/suites/common.sh
. "$(dirname "$0")/common.sh"
"$2" -g -pthread -o subject "$here/subject.c"
mkdir -p sub ../other
echo original >data
echo outside >../other/data
once() { once_status=$1 once_pattern=$2 && shift 2 && gives "$once_status" "$once_pattern" test --seeds 1 "$@"; }

test_case "output and arguments pass unchanged, once"
faultline test --seeds 3 --jobs 2 -- sh -c 'printf "[%s]" "$@"; printf "\r\n\n\377"; echo error >&2' sh '' 'a b' %20 "$(printf '\376')" \
    >stdout 2>stderr
printf '[][a b][%%20][\376]\r\n\n\377' | cmp -s - stdout || fail "standard output is $(od -c stdout)"
is "standard error" "$(printf 'error\nsh passes in 3 of 3 seeds.')" "$(head -n 2 stderr)"
has '^Seeds after the first use --delays locks,threads,syncs,epoll. To search further, raise --seeds.$' stderr

test_case "it sees the repository from its working directory, and writes only to the simulated disk"
(cd sub && once 0 "^$PWD original changed new\$" -- sh -ec \
    'old=$(cat ../data); echo changed >../data; echo new >new; echo x >"$HOME/x"; mktemp; echo "$PWD" "$old" $(cat ../data new); rm ../subject')
is "the host's file" original "$(cat data)"
if [ -e sub/new ] || [ ! -e subject ]; then fail "the host's folder has changed"; fi

test_case "a failed test is named, also behind the mark of go test -json"
once 1 '^TestA fails' -- sh -c 'printf "\026--- FAIL: TestA (0.00s)\n\026FAIL\n"; exit 1'
gives 1 'after: TestA failed' replay last

test_case "other folders need --workspace, or an argument that names them"
once 1 'No such file' -- cat ../other/data
once 0 '^outside' --workspace ../other -- cat ../other/data
once 0 '^outside' -- cat "$(realpath ../other/data)"
once 2 'expected a folder other than /' --workspace / -- true

test_case "the parents of visible folders are not writable"
once 1 'Permission denied' -- mkdir /opt/x
once 0 'note: user 1000 of a1 was denied access to /opt' -- sh -c '! echo x >/opt/x'

test_case "it runs programs that it has copied"
once 0 '^copied' -- sh -ec 'cp /bin/echo /tmp/echo; /tmp/echo copied'

test_case "a scenario's application has a workspace beside mounts and programs"
cat >../own.lua <<END
scenario "own" { seeds = 1, run = function(c)
  local script = "echo \$MODE >data; cat data /other/data; echo x >/other/data || $PWD/subject unsupported"
  local app = c:app { "sh", "-c", script, cwd = "$PWD", may_exit = true }
  sleep(1*s)
  expect(app.status == 1 and app:read_file("$PWD/data") == "fast\n")
end }
END
gives 0 '1 held' run ../own.lua --workspace . --mount /other=../other --program ./subject --env MODE=fast
gives 2 'do not merge in a workspace' run ../own.lua --workspace . --mount /usr/share=../other

test_case "a race in C needs a late thread, and the advice checks a fix"
gives 1 '^subject fails in [1-9] of 12 seeds. Seed [0-9]* needs one delay:$' test --seeds 12 --json ../report.json -- ./subject
has '^the worker is not ready$'
has '^check a fix:  faultline test --hold threads=20ms\( --seeds [0-9]*\)\? -- ./subject$'
has 'These delays are random'
has '^Of other seeds, [0-9]* of 10 fail with that delay, and 0 of 10 without'
is "the report's count" "$(sed -n 's/^subject fails in \([0-9]*\).*/\1/p' out)" "$(json ../report.json 's["seeds"]["violated"]')"
gives 1 'the worker is not ready' replay last
lacks 'differs\|--native\|param delays'
gives 2 'need the simulated disk' replay last --native
gives 0 'passes in 12 of 12' test --seeds 12 --delays none -- ./subject

test_case "a failure in every seed"
gives 1 '^false fails in 3 of 3 seeds, without any delay.$' test --seeds 3 -- false
has 'native run'
lacks 'check a fix'
once 1 'fails in 1 of 1 seed, without any delay' --junit ../false.xml -- false -test.paniconexit0 -test.run=A
has '<testcase .* name="false -test.run=A"' ../false.xml

test_case "a hang prints the stacks"
once 1 '^subject hangs in 1 of 1 seed' --limit 20s -- ./subject hang
has 'after 20 simulated seconds'
has wait_for_ever

test_case "an unsupported request is not blamed on the test"
once 3 '^subject is not judged in 1 of 1 seed.*msgget.*--optional-call' -- ./subject unsupported
lacks 'subject fails'
once 1 '^subject fails' --optional-call msgget -- ./subject unsupported

test_case "secrets stay out of replay lines, reports and the cache"
export API_TOKEN=hunter2-given GOPROXY=https://user:hunter2-proxy@proxy.invalid
once 1 '^\[hunter2-given\]\[\]$' -v --env API_TOKEN --json ../r.json --junit ../r.xml --html ../r.html --db ../r.db -- \
    sh -c 'echo "[$API_TOKEN][$GOPROXY]"; exit 1'
has '^in full: .* --env API_TOKEN@'
is "the lines with the secret" 1 "$(grep -c hunter2 out)"
is "the files with it" "" "$(grep -rl hunter2 ../r.* ../cache || true)"
gives 1 '\[${API_TOKEN}\]' replay last
unset API_TOKEN
gives 2 'API_TOKEN is not set' replay last
once 2 'expected a variable that is set' --env API_TOKEN -- true
once 0 '^fast$' --env MODE=fast -- sh -c 'echo "$MODE"'

test_case "shards merge, and a campaign resumes"
for shard in 1 2; do gives 0 'passes in 2 of 2' test --seeds 4 --shard $shard/2 --db ../$shard.db -- true; done
ends 0 merge ../1.db ../2.db -o ../all.db
ends 0 report ../all.db -o ../all.json
is "the merged runs" 4 "$(json ../all.json 's["seeds"]["runs"]')"
gives 0 'passes in 2 of 2' test --db ../1.db --resume

test_case "slow syncs and pauses take time"
for delay in syncs=100ms pauses=100ms; do
    gives 1 "check a fix: .* --hold $delay" test --seeds 1 --reduce 0s --hold $delay -- sh -ec \
        'for i in $(seq 20); do start=$(date +%s%N); sync data; sleep 0.02; [ $(($(date +%s%N) - start)) -lt 60000000 ]; done'
done

test_case "invalid command lines"
gives 2 'found no PROGRAM' test
gives 2 'found no program "absent"' test -- absent
gives 2 '"./absent", expected an executable file' test -- ./absent
gives 2 'put -- first: faultline test -- ./subject' test ./subject -test.run X
gives 2 'a binary from go test -c' test -- ./absent/go test
gives 2 'found "api.go=2ms", expected FILE:LINE' test --hold api.go=2ms -- true
gives 2 'found "lock", expected locks' test --delays lock -- true
gives 2 'expected one of them' test --delays locks --hold syncs=1ms -- true
gives 2 'no program of a1 has a site there.*without --hold' test --hold api.go:780=2ms -- true
finish
