/* The checkers compare values by this hash, so any difference must change it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/bulk_hash.h"

#include <criterion/criterion.h>

enum { SIZE = 1100 };

Test(bulk_hash, each_bit_and_the_length_count)
{
    uint8_t bytes[SIZE] = {0};
    uint64_t original = sim_bulk_hash(1, (struct base_bytes){bytes, SIZE});
    cr_assert_neq(sim_bulk_hash(2, (struct base_bytes){bytes, SIZE}), original);

    for (size_t at = 0; at < SIZE; at++) {
        cr_assert_neq(sim_bulk_hash(1, (struct base_bytes){bytes, at}), original);
        for (int bit = 0; bit < 8; bit++) {
            bytes[at] = (uint8_t)(1 << bit);
            cr_assert_neq(sim_bulk_hash(1, (struct base_bytes){bytes, SIZE}), original);
        }
        bytes[at] = 0;
    }
}

Test(bulk_hash, the_position_of_a_word_counts)
{
    uint64_t hashes[SIZE / 8];
    for (size_t word = 0; word < SIZE / 8; word++) {
        uint8_t bytes[SIZE] = {0};
        bytes[8 * word] = 1;
        hashes[word] = sim_bulk_hash(1, (struct base_bytes){bytes, SIZE});
        for (size_t earlier = 0; earlier < word; earlier++) {
            cr_assert_neq(hashes[earlier], hashes[word]);
        }
    }
}
