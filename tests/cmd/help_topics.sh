#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# help_topics.sh PROGRAM: `help` prints a section or a function on a terminal, and bash completes values that work.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
ln -s "$root/scenarios" .

# shellcheck disable=SC2016 # The inner shell expands it.
on_terminal() { python3 "$root/tests/script/bindings/terminal.py" 80 sh -c '"$@" 2>&1' sh "$faultline" help "$@"; }

test_case "each section that a message names has the page's own words, and no others"
python3 - "$faultline" "$root" <<'END' >out || fail "a section differs"
import re, subprocess, sys
program, root = sys.argv[1:]
page = open(f"{root}/scenarios/manual/reference/verdicts.md", encoding="utf-8").read()
headings = list(re.finditer(r"^(##+) (.*)", page, re.M))
topics = ["verdicts#" + re.sub(r"[^a-z0-9 _-]", "", heading[2].lower()).replace(" ", "-") for heading in headings]
output = subprocess.check_output([sys.executable, f"{root}/tests/script/bindings/terminal.py", "100", "sh", "-ec", 'for topic; do "$0" help "$topic"; done', program, *topics])
printed = re.split(r"^the whole page: .*\n", output.decode(), flags=re.M)[:-1]
assert len(printed) == len(headings) > 20
for heading, text in zip(headings, printed):
    end = next((other.start() for other in headings if other.start() > heading.start() and len(other[1]) <= len(heading[1])), None)
    source = re.sub(r"^ *(```.*|<!--.*|[-|: ]+)$", "", page[heading.start():end], flags=re.M)
    assert "".join(text.split()) == "".join(source.split()), heading[2]
END

test_case "the start of a name is enough, and a wrong name lists the sections"
command_gives 0 '^#* Nothing was checked' on_terminal 'scenarios/manual/reference/verdicts.md#nothing-was'
command_gives 2 '^  #nothing-was-checked$' on_terminal 'verdicts#no-such-section'

test_case "a function comes with its options, and without other functions"
command_gives 0 '^c:isolate(m)$' on_terminal api isolate
lacks 'c:partition'
command_gives 0 '^    other_than' on_terminal api 'c:await_leader{}'
command_gives 0 '^m:restart' on_terminal api m:restart
lacks '^a:restart'
command_gives 0 '^m:restart' on_terminal api m:start
command_gives 2 'help driver-functions' on_terminal api grpc
command_gives 0 '^m:crash' on_terminal api leader:crash
command_gives 0 '^options of cluster$' on_terminal api cluster
command_gives 0 '^    members = ' on_terminal api cluster.members
command_gives 2 'did you mean isolate?' on_terminal api isolat

test_case "a word lists functions, and sections that help can print"
gives 0 '^  lease:' help lease
has '^  faultline help [a-z/-]*#[a-z-]*lease'
sed -n 's/^  faultline help //p' out >sections
while read -r section; do gives 0 '^#' help "$section"; done <sections
gives 0 '^  c:partition' help partitions
gives 0 '^  c:isolate' help isol
gives 0 '^  m:crash' help kill
gives 0 'help reference/lua#set-up-your-editor$' help editor completion
gives 0 'lease' help '"lease* OR (' NEAR
gives 2 'found xyzzy, expected a command, a page, or a word' help xyzzy
gives 2 'expected a page' help 'no-such-page#lease'

test_case "the words of a common task lead to its section"
while IFS='|' read -r task section; do
    # shellcheck disable=SC2086 # A task has several words.
    gives 0 "help $section" help $task </dev/null
done <<'END'
send a request to one specific node|reference/lua#what-most
count the messages that were sent|reference/lua#what-most
kill, pause or restart a node|reference/faults#crashes
lose a whole data center|reference/faults#latency
force a follower to receive a snapshot|reference/options#options-of-a-scenario
export raw data as CSV|reference/experiments#output
END

test_case "a page needs its folder only if another has the same name"
gives 0 '/manual/start/ci[.]md$' help ci
gives 0 '/manual/reference/faults[.]md$' help faults
gives 0 '/manual/start/faults[.]md$' help start/faults
gives 2 'expected a page' help start/verdicts

test_case "an unknown section gets the list of its page's sections"
gives 2 '^  #registers$' help 'histories#nothing-was-checked'

test_case "a pipe gets a section's text, but a page's path and the whole API"
gives 0 '^#* Nothing was checked' help verdicts#nothing-was-checked
gives 0 '^[^ ]*/verdicts.md$' help verdicts
is "a function" "$("$faultline" help api)" "$("$faultline" help api isolate)"

"$faultline" help bash >completion
# completed WORD…: what bash offers for the last word.
completed() {
    bash -c '. ./completion; COMP_WORDS=(faultline "$@"); COMP_CWORD=$#; _faultline; echo "${COMPREPLY[*]}"' bash "$@"
}

test_case "bash completes values"
: >nats-driver.lua
is "a server or a file" 'nats-driver.lua nats' "$(completed fuzz --server na)"
is "a value after =" zookeeper "$(completed fuzz --server = zoo)"
is "an example" replicated "$(completed init --example rep)"
is "the last of a list" crash,power_off "$(completed fuzz --faults crash,power_)"
is "a page" verdicts "$(completed help verd)"
is "a function" await_leader "$(completed help api await_lead)"
is "a path" '' "$(completed run sce)"

test_case "help explains an option for each command that has it"
gives 0 '^faultline run --retry FILE|last: ' help --retry
has '^faultline merge --retry FILE: '

test_case "help knows each topic that bash offers"
for topic in $(completed help ''); do
    "$faultline" help "$topic" >out || fail "$topic is unknown"
done
finish
