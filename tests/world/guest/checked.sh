#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# checked.sh PROGRAM CC: `faultline core` detects each bug injected into the tutorial's Raft with the
# intended check, which the unmodified implementation passes.
set -eu
# shellcheck source=tests/world/guest/common.sh
. "$(dirname "$0")/common.sh"
cp "$root/scenarios/cores/tutorial/snapshots.c" sound.c

# check FILE: build it and write the result of the checks to FILE.said.
check() {
    "$compiler" -std=gnu17 -w -I. -fPIC -shared -o "$1.so" "$1.c"
    "$program" core "./$1.so" --seeds 3 >"$1.said" 2>&1 || [ $? = 1 ]
}

# plant EDIT CHECK TEXT: with that edit the check says the text, in its line or the next; without, it does not.
plant() {
    sed "$1" sound.c >wrong.c
    ! cmp -s sound.c wrong.c || abort "found nothing in the tutorial's Raft for $1, expected a line to edit"
    check wrong
    grep -F -A 1 "$2" wrong.said | grep -q "$3" || abort "expected \"$2\" with \"$3\" after $1: $(cat wrong.said)"
    ! grep -F -A 1 "$2" sound.said | grep -q "$3" || abort "found \"$3\" for the sound core as well"
}

# replayed TEXT: replay, which runs a seed more than once, also detects the last injected bug.
replayed() { gives 1 "$1" replay "$here/one.lua" --seed 1 --core ./wrong.so; }

check sound
plant 's/host\.random(node->host\.context) % node->election;/&; node->deadline += *(unsigned char *)malloc(1) * 1000000ul;/' \
    'the same seed twice is the same run' '^ .*two runs of one seed diverge at event'
plant 's/^    node->host\.set_vote(.*/    (void)vote;/' \
    'three members elect a leader' '^FAILS'
plant 's/compact(node);$/(void)compact;/' \
    'catches up by a snapshot' 'snapshots saved: none'
plant 's/^static void lead(struct node \*node)$/void *fopen(const char *, const char *); &/; s/^    node->role = FL_LEADER;/    fopen("votes", "w");&/' \
    'three members elect a leader' 'makes a forbidden call: fopen'
plant 's/^    node->role = FL_LEADER;/    abort();&/' \
    'three members elect a leader' 'terminated: abort, called by wrong.so+0x'
plant 's/^    node->role = FL_LEADER;/    *(volatile int *)8 = 1;&/' \
    'three members elect a leader' 'signal 11 in wrong.so+0x'
replayed 'signal 11 in wrong.so+0x.*; note: that is in the function [a-z]'
plant 's/^    node->role = FL_LEADER;/    free((void *)8);&/' \
    'three members elect a leader' 'signal [0-9]* in malloc, free'
plant 's/^    node->role = FL_LEADER;/    void __assert_fail(const char *, const char *, unsigned, const char *); __assert_fail("it rains", "a.c", 7, "f");&/' \
    'three members elect a leader' 'a.c:7: it rains'
replayed 'a.c:7: it rains'
plant 's/^    node->role = FL_LEADER;/    for (volatile int i = 0;; i++) {}&/' \
    'one member answers' 'does not terminate'

# A command that does not exist may exit before or after the first line is sent to it.
for _ in 1 2 3 4 5; do
    gives 2 'exec:./nowhere: exited before its first reply: .*not found' core 'exec:./nowhere'
done
finish
