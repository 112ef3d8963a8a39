#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM SANITIZERS
# histories.sh PROGRAM: how faultline check compares values, explains results and decompresses files.
set -eu
samples=$(realpath -e "$(dirname "$0")/histories")
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../helpers.sh"

while read -r verdict file options; do
    # shellcheck disable=SC2086 # The options are separate words.
    gives "$verdict" . check "$samples/$file" $options
done <"$samples/expected.txt"

# call F INVOKED TYPE COMPLETED
call() { printf '{:process 0, :type :%s, :f :%s, :value %s}\n' invoke "$1" "$2" "$3" "$1" "$4"; }
# reads STATUS PATTERN WRITTEN ACKNOWLEDGED READ
reads() {
    { call write "$3" ok "$4" && call read nil ok "$5"; } >h.edn
    gives "$1" "$2" check h.edn --model cas-register
    gives "$1" "$2" check h.edn --model kv
}
reads 1 'another type' 4 4 '"4"'
reads 1 'another type' '"4"' '"4"' 4
reads 1 '^not linear' true true '"true"'
reads 1 '^not linear' :a :a '"a"'
reads 0 '^linear' '"red"' '{:text "red", :gen 1}' '{:gen 1, :text "red"}'
reads 1 'write 2' 1 2 1
reads 0 '^linear' 1 nil 1
reads 0 '^linear' 1 '"OK"' 1

{ call write '[4 1]' ok '[4 1]' && call read '["4" nil]' ok '["4" nil]'; } >h.edn
gives 0 '2 keys' check h.edn --model kv
{ call append 1 ok 1 && call append 2 ok 2 && call read nil ok '"12"'; } >h.edn
gives 0 '^linear' check h.edn --model kv
for value in 4 '"4"'; do
    call read nil ok "$value" >h.edn
    gives 0 '^linear' check h.edn --model kv --initial 4
done
echo '{"client":0,"op":"get","key":"x","value":"4","start":3,"end":4}' >read.json
echo '{"client":0,"op":"put","key":"x","value":4,"start":1,"end":2}' >write.json
printf 'client,op,key,value,start,end\n0,put,x,4,1,2\n' >write.csv
gives 1 'another type' check write.json read.json --model kv
gives 0 '^linear' check write.csv read.json --model kv
! grep -q warning out || fail "a history with successful operations gets a warning"

{ call write 8 fail 8 && call write 1 ok 1 && call read nil ok 8; } >h.edn
gives 1 'write 8 -> failed' check h.edn --model cas-register
{ call write 0 info 0 && call read nil fail nil; } >h.edn
for model in kv cas-register etcd; do
    gives 3 'no operation succeeded' check h.edn --model $model
done

{ call write 1 ok 1 && call read nil info 2; } >h.edn
gives 0 'warning: no read or swap has a known result' check h.edn --model kv

# read_after_writes FIELDS: a get with these fields follows puts of 1 and 2.
read_after_writes() {
    printf '{"client":0,"op":"put","key":"x","value":%s,"call":%s0,"return":%s1}\n' 1 1 1 2 2 2 >h.json
    echo '{"client":0,"op":"get","key":"x","call":30,"return":31,'"$1}" >>h.json
}

test_case "a client's word for success hides no read"
for word in '"codes.OK"' '"StatusCode.OK"' '"ERROR_SUCCESS"' '"200 OK"' '"Ok(())"' '{"code":0,"message":""}'; do
    read_after_writes '"output":1,"error":'"$word"
    ends 1 check h.json --model kv
done
for fields in '"output":1,"error":"fine"' '"output":null,"error":"ZOK"' '"output":1,"error":"-"'; do
    read_after_writes "$fields"
    ends_saying 2 h.json:3 check h.json --model kv
done

test_case "a failed read may show any value"
for word in '"timeout"' '"ErrWrongLeader"' '"codes.Unavailable"' 14 true '{}'; do
    read_after_writes '"output":1,"error":'"$word"
    ends 0 check h.json --model kv
done

test_case "any word is an error if the read has no value, and other reads succeed"
read_after_writes '"output":"","error":"boom"'
echo '{"client":0,"op":"get","key":"x","call":40,"return":41,"output":2}' >>h.json
ends 0 check h.json --model kv

test_case "a repeated name must have one value"
read_after_writes '"output":1,"output":2'
ends_saying 2 h.json:3 check h.json --model kv
read_after_writes '"output":2,"output":2'
ends 0 check h.json --model kv

test_case "compressed files"
# The reader decompresses 65,536 bytes at a time.
for size in 65535 65536 65537 262144; do
    { call write 1 ok 1 && yes ''; } | head -c $size >h.edn
    for tool in gzip zstd; do
        $tool -c h.edn >one
        gives 0 ': 1 operation' check one --model kv
        cat one one >two
        gives 0 ': 2 operations' check two --model kv
        head -c -1 two >short
        gives 2 damaged check short --model kv
    done
done
finish
