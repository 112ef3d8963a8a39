#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# failures_on_etcd.sh PROGRAM: the scenarios of scenarios/failures hold on etcd 3.5, as they do on the built-in core.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../servers/server/common.sh"
prefer_etcd_3_5 || skip "needs etcd 3.5"

on_etcd 0 ' held, 0 did not' run "$root/scenarios/failures" --seed 1 --known shipped

test_case "only the scenarios that need the core's injection points or store hash are left out"
has ', 24 that do not apply'
finish
