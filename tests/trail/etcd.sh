#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# etcd.sh PROGRAM: a timeline names a connection that has not resumed, but only while its link is open.
set -eu
cases=$(cd "$(dirname "$0")/cases" && pwd)
# shellcheck source=tests/server/common.sh
. "$(dirname "$0")/../server/common.sh"

on_etcd 1 'c2  *its TCP connection with m1 (port 2379) has not resumed' replay "$cases/offline.lua" --seed 1
sed '/c:heal/d; s/2\*min/1/; s/60\*s/10/' "$cases/offline.lua" >cut.lua
on_etcd 1 'c2 is cut off' replay cut.lua --seed 1
lacks 'has not resumed'
finish
