#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM BUILD/tests/txn_generate
# cli.sh PROGRAM GENERATOR: the options, formats, messages and rules of faultline check for models other than registers.
set -eu
generator=$(realpath -e "$2")
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../../helpers.sh"

# event PROCESS TYPE F VALUE [FIELDS]
event() { printf '{:process %s, :type :%s, :f :%s, :value %s%s}\n' "$1" "$2" "$3" "$4" "${5:-}"; }
# op PROCESS TYPE F VALUE [RESULT [FIELDS]]
op() { event "$1" invoke "$3" "$4" "${6:-}" && event "$1" "$2" "$3" "${5:-$4}" "${6:-}"; }
txn() { op "$1" "$2" txn "$3" "$3" "${4:-}"; }
# model STATUS PATTERN MODEL [OPTION...]: for h.edn.
model() {
    status=$1 pattern=$2
    shift 2
    gives "$status" "$pattern" check h.edn --model "$@"
}
level() { model "$1" "$2" list-append --consistency "$3"; }

{
    txn 0 ok '[[:r :x []] [:append :y 1]]' ', :node "n<1>"'
    txn 1 ok '[[:r :y nil] [:append :x "a&b"]]'
} >h.edn
level 0 '^valid: list-append at snapshot-isolation, 2 operations' snapshot-isolation
level 1 '^G2-item: ' 'REPEATABLE READ'
has '^  1-2: T0 (process 0, n<1>), ok: read key :x -> \[\]; append 1 to key :y$'
has "^    rw: T2 read key :y as \\[\\], without T0's 1\$"
model 1 '^G-single-realtime: ' list-append
model 1 '"class":"G2-item".*"member":"n<1>".*"edge":"rw"' list-append --consistency serializable --json --html h.html
has 'n&lt;1&gt;' h.html
has 'rw key :y</text>' h.html
! grep -q 'n<1>\|a&b' h.html || fail "the page does not escape the history's text"
if command -v python3 >/dev/null; then
    python3 -m json.tool out >/dev/null || fail "--json is not JSON"
    sed -n '/<svg/,/<\/svg>/{s/.*<svg/<svg/;p;}' h.html |
        python3 -c 'import sys, xml.dom.minidom as x; x.parse(sys.stdin)' || fail "the drawing is not XML"
fi
model 2 'cannot be written' list-append --html missing/h.html
level 3 'prefix has further rules' prefix
level 2 'expected one of read-uncommitted, ' serial
model 2 '^--total: found --model list-append' list-append --total 3
model 2 '^--consistency: found --model kv' kv --consistency serializable
model 2 'not supported' rw-register
model 2 '^h.edn:1: .*--model list-append' kv
model 2 '^h.edn:1: .*add or read' set
gzip <h.edn >h.gz
gives 1 '^G2-item' check - --model list-append --consistency serializable <h.gz

"$generator" 5000 snapshot >h.edn
level 0 '^valid: .* 5000 operations' strong-snapshot-isolation
level 1 '^G2-item' serializable

# Write skew is a lost update if both transactions also append to a key, although nobody reads it.
{ txn 0 ok '[[:r 1 []] [:append 2 1] [:append 3 1]]' && txn 1 ok '[[:r 2 []] [:append 1 1] [:append 3 2]]'; } >h.edn
level 1 'ww: .* both appended to key 3, unread' snapshot-isolation
# With a long fork, a level that permits it must try every pair of unread appends.
{
    txn 0 ok '[[:append :x 1]]' && txn 1 ok '[[:r :x [1]] [:r :y []]]'
    txn 2 ok '[[:append :y 1]]' && txn 3 ok '[[:r :y [1]] [:r :x []]]'
    for value in $(seq 100); do txn 4 ok "[[:append :z $value]]"; done
} >h.edn
level 1 '^G-nonadjacent' snapshot-isolation
level 0 '^valid' parallel-snapshot-isolation
model 3 '^not judged.*a higher --effort' list-append --consistency parallel-snapshot-isolation --effort 1ms
# An unknown outcome may commit late, and counts only once it was read.
{ txn 0 info '[[:append 1 1]]' && txn 0 ok '[[:r 1 []]]' && txn 0 ok '[[:r 1 [1]]]'; } >h.edn
level 0 '^valid' strict-serializable
txn 0 ok '[[:r 1 []]]' >>h.edn
level 1 '^G-single-process' strong-session-serializable
txn 0 info '[[:append 1 1]]' >h.edn
level 3 'no transaction committed' serializable

{ txn 0 ok '[[:append 1 1]]' && txn 1 ok '[[:w 1 2]]'; } >h.edn
level 2 '^h.edn:3: found "\[:w 1 2\]", .*registers are not supported' serializable
txn 0 ok '[[:r 1 2]]' >h.edn
level 2 '^h.edn:2: .*registers are not supported' serializable
{ txn 0 ok '[[:append 1 1]]' && txn 1 ok '[[:append 1 1]]'; } >h.edn
level 2 '^h.edn:3: found a second write of 1 to key 1' serializable
{ event 0 ok txn '[[:append 1 1]]' && event 1 ok txn '[[:r 1 [1]]]'; } >h.edn
level 0 '^valid' serializable
level 2 '^h.edn:1: .*an earlier invoke' strict-serializable
echo 'Dear reader' >h.edn
level 2 '^h.edn:1: found "Dear reader"' serializable
op 0 ok read nil '{0 5, 1 5}' >h.edn
model 2 '^h.edn:1: .*without writes' kv

# Times order several files, and operations that carry both of theirs.
timed() { printf '{"process":0,"type":"%s","value":[%s],"time":%s}\n' invoke "$1" "$2" ok "$1" "$3"; }
timed '["append",1,1]' 10 20 >a.json
timed '["r",1,[]]' 30 40 >b.json
gives 1 '^  b.json:1-2: T2 (process 0 of file 2)' check a.json b.json --model list-append
gives 1 '^  b.json:1-2: T0 (process 0 of file 1)' check b.json a.json --model list-append
timed '["r",1,[]]' 20 40 >b.json
gives 0 '^valid' check a.json b.json --model list-append
printf '{"client":%s,"op":"%s","value":%s,"start":%s,"end":%s}\n' 0 read 0 5 6 1 add 2 1 2 >h.edn
model 1 'allow only 2 to 2' counter
printf 'process,type,f,value\r\n0,invoke,add,2\r\n0,ok,add,2\r\n1,invoke,read,\r\n1,ok,read,2\r\n' >h.edn
model 0 '^valid' counter
model 1 'allow only 7 to 7' counter --initial 5
printf '0\t:%s\t:txn\t%s\n' invoke '[[:append 1 1]]' fail '[[:append 1 1]]' invoke '[[:r 1 nil]]' ok '[[:r 1 [1]]]' >h.edn
level 1 '^G1a' read-committed

{ op 0 ok add 1 && op 1 ok read nil '#{}' && op 1 ok read nil '#{1}'; } >h.edn
model 0 '^valid' set
model 1 '^stale-read' set --consistency linearizable
op 1 ok read nil '#{}' >>h.edn
model 1 '^lost-write: T0 (process 0) wrote 1 to the set and was acknowledged' set
{ op 0 ok add '[:a 1]' && op 1 ok read '[:b nil]' '[:b []]' && op 1 ok read '[:a nil]' '[:a [1]]'; } >h.edn
model 0 'on 2 keys' set
final() { op 1 ok read nil "$2" ", :node \"$1\", :final? true"; }
{ op 0 info add 1 && final n1 '[]' && final n2 '[1]'; } >h.edn
model 0 '^valid' set
final n1 '[]' >>h.edn
model 1 '^replica-divergence' set
has 'T0.*add 1'

{ op 0 ok enqueue 1 && op 0 ok enqueue 2 && op 0 ok enqueue 3 && op 1 ok dequeue nil 2; } >h.edn
model 0 'the queue was not drained' queue
model 1 '^lost-write.*(1 of 2)' total-queue
{ op 2 info dequeue nil && op 1 ok drain nil '[]'; } >>h.edn
model 1 '^lost-write' queue
op 3 ok dequeue nil 1 >>h.edn
model 0 'unknown outcome' queue
model 1 '^reordered' fifo-queue
model 1 '^lost-write' queue --allow duplicates
op 3 ok dequeue nil 3 >>h.edn
op 3 ok dequeue nil 3 >>h.edn
model 1 '^duplicate-elements' queue
model 0 '^valid' queue --allow duplicates

{ op 0 ok read nil '{0 11, 1 -1}' && op 0 ok transfer '{:from 0, :to 1, :amount 1}'; } >h.edn
model 1 '^negative-balance' bank
model 0 '^valid' bank --allow negative-balances
model 1 '^wrong-total' bank --allow negative-balances --total 12
op 0 ok read nil '{0 10, 1 nil}' >h.edn
model 1 'read nil as the balance of account 1' bank
{ op 0 ok add 9223372036854775807 && op 0 ok add 1; } >h.edn
model 2 '^h.edn:3: found a sum beyond 64 bits' counter

# A value is read before its write began.
{ op 1 ok read nil '#{1}' && op 0 ok add 1 && op 1 ok read nil '#{1}'; } >h.edn
model 1 '^unexpected: .* before its writer T2 (process 0) began' set --consistency linearizable
model 1 '^unexpected' set
# Maelstrom's name for add.
{ op 0 ok broadcast 4 && final n1 '[4]'; } >h.edn
model 0 '^valid' set
# A FIFO queue skips its head, which only an earlier dequeue of unknown outcome explains.
{ op 0 ok enqueue 1 && op 0 ok enqueue 2 && op 1 ok dequeue nil 2; } >h.edn
model 1 '^reordered: .*lost or overtaken' fifo-queue
op 2 info dequeue nil >>h.edn
model 1 '^reordered' fifo-queue
{ op 0 ok enqueue 1 && op 0 ok enqueue 2 && op 2 info dequeue nil && op 1 ok dequeue nil 2; } >h.edn
model 0 '^valid' fifo-queue
# An eventually consistent counter.
{ op 0 ok add 2 && op 1 ok read nil 0 && final n1 2; } >h.edn
model 1 'pass --allow stale-reads' counter
model 0 '^valid' counter --allow stale-reads
model 2 '^--allow stale-reads: found --model bank' bank --allow stale-reads
final n2 0 >>h.edn
model 1 'allow only 2 to 2$' counter --allow stale-reads
{ op 0 ok add 2 && op 1 ok read nil 0; } >h.edn
model 1 '^counter-bounds' counter --allow stale-reads
# A bank without accounts.
{ op 0 ok transfer '{:from 0, :to 1, :amount 5}' && op 0 ok read nil '{}' && op 0 ok read nil '{}'; } >h.edn
model 3 'no read returned a balance' bank
model 1 '^wrong-total' bank --total 10
# A failed cas says something about the register only if it is marked.
{ op 0 ok write 1 && op 0 fail cas '[1 2]'; } >h.edn
model 0 '^linearizable' cas-register
op 0 fail cas '[1 2]' '[1 2]' ', :mismatch? true' >>h.edn
model 1 'not linearizable' cas-register

# consume F FIELDS: a consumer polls a message twice, with an assignment before and another in between.
consume() {
    op 0 ok send '[[:send 7 1]]' '[[:send 7 [0 1]]]'
    for _ in 1 2; do
        op 1 ok "$1" '[7]' '[7]' "$2"
        op 1 ok poll '[[:poll]]' '[[:poll {7 [[0 1]]}]]'
    done
}
consume assign '' >h.edn
model 1 '^nonmonotonic-poll' kafka
consume assign ', :seek-to-beginning? true' >h.edn
model 0 '^valid' kafka
consume subscribe '' >h.edn
model 0 '^nonmonotonic-poll.*(allowed)$' kafka
op 1 ok poll '[[:poll]]' '[[:poll {7 [[0 1] [0 1]]}]]' >>h.edn
model 1 '^nonmonotonic-poll' kafka
op 0 ok send '[[:send 7 1]]' '[[:send 7 [-1 1]]]' >h.edn
model 2 '^h.edn:2: found "-1", expected an offset' kafka
finish
