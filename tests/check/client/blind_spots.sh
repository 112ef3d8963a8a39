#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# blind_spots.sh PROGRAM: rewritten keys, lease lookups, cancelled watches and learners, on real etcd.
set -eu
# shellcheck source=tests/check/client/common.sh
. "$(dirname "$0")/common.sh"

strict 'a key is deleted and put in one revision' --param compact=false
case $("$etcd" --version) in
*'Version: 3.4.'*) strict 'a key is deleted and put in one revision' ;; # Its compaction keeps the value.
*) verdict 1 '^durability: acknowledged write lost: key "k"' 'a key is deleted and put in one revision' ;;
esac
case $("$etcd" --version) in
*'Version: 3.'[456].*) strict 'a lease is renewed after its revocation' ;; # They wait for the apply loop.
*) verdict 1 '^lease: lease renewed after its revocation' 'a lease is renewed after its revocation' ;;
esac
verdict 0 '1 held' 'a lease is looked up through renewals and an election'
verdict 0 'could not fully check .*: the final reads left out a learner' 'a learner refuses every token'
strict 'a watch is cancelled without a connection'
verdict 1 'the second watch works' 'a second watch follows the expiry of a token'
strict 'a second watch follows the expiry of a token' --param keep=false
finish
