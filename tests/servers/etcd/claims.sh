#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# claims.sh PROGRAM: every claim holds on the model and on real etcd, in one table.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../server/common.sh"

set -- # The scenarios in load/ carry no claims.
for name in bootstrap discovery follower leader majority partition; do
    set -- "$@" "$root/scenarios/servers/claims/$name.lua"
done
on_etcd 0 '^claim  *built-in  *etcd 3' run "$@" --claims --seeds 1 --jobs 1
for claim in $("$faultline" list --claims | sed -n 's/^\([a-z]*\.[a-z-]*\) .*/\1/p'); do
    has "^$claim  *held  *held"
done
has '^  election_time  *[0-9.]* (.*)  *[0-9.]* ('
finish
