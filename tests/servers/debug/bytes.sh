#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# bytes.sh PROGRAM CC: faultline wal on etcd's log, and replay --pcap as tshark reads it.
set -eu
# shellcheck source=tests/servers/debug/common.sh
. "$(dirname "$0")/common.sh"
command -v tshark >/dev/null || { echo "skipped: tshark is not installed"; exit 77; }

on_etcd 0 '^held' replay restart.lua --seed 1 --disks disks
plain=$(digest out)
segment=$(find disks -name '*.wal' | head -n 1)
gives 0 'records of etcd, all intact' wal "$segment"
in_order ' chain ' ' metadata  *member [0-9a-f]+ cluster' ' entry  *index 1 term 1 conf-change' ' hard state '
last=$(grep ' entry ' out | tail -n 1 | awk '{ print $1 }')
name=${segment##*/}
head -c $((last + 20)) "$segment" >"$name"
gives 0 'then a torn tail' wal "$name"
truncate -s $((last + 8)) "$name" && truncate -s 100000 "$name"
gives 0 'then a torn tail' wal "$name"
head -c 100000 "$segment" >"$name"
printf '\377' | dd of="$name" bs=1 seek=$((last + 30)) conv=notrunc 2>/dev/null
gives 1 "$name:$last: found " wal "$name"
has 'then corruption'

# decode FILE FILTER FIELD [OPTION…]
decode() {
    file=$1 filter=$2 field=$3
    shift 3
    tshark -n -r "$file" -o tcp.check_checksum:TRUE -o ip.check_checksum:TRUE -Y "$filter" -T fields -e "$field" "$@" >out 2>errors ||
        fail "tshark: $(cat errors)"
}

on_etcd 0 'plain.pcap: [0-9]* packets' replay restart.lua --seed 1 --pcap plain.pcap
is 'the digest with a capture' "$plain" "$(digest out)"
decode plain.pcap 'grpc && http2.headers.path' http2.headers.path -d tcp.port==2379,http2
has '/etcdserverpb.KV/Put'
decode plain.pcap 'tcp.checksum.status != 1 || ip.checksum.status != 1 || tcp.analysis.ack_lost_segment' frame.number
[ ! -s out ] || fail 'expected no wrong checksum or sequence number'

sed 's/^  run = /  cluster = { tls = true }, run = /' restart.lua >tls.lua
on_etcd 0 '^held' replay tls.lua --seed 1 --pcap tls.pcap
decode tls.pcap http2.headers.path http2.headers.path -d tcp.port==2379,tls
[ ! -s out ] || fail 'expected nothing to be readable without the keys'
set -- -d tcp.port==2379,tls -d tcp.port==2380,tls -o tls.keylog_file:tls.pcap.keys
decode tls.pcap grpc http2.headers.path "$@"
has '/etcdserverpb.KV/Put'
tshark -n -r tls.pcap -Y 'tcp.port == 2380' -x "$@" >out 2>errors
has 'GET /raft/'

on_subject 2 'no/x.pcap: cannot be written' --pcap no/x.pcap
gives 2 'require --server' replay restart.lua --seed 1 --pcap x.pcap
finish
