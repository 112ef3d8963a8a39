/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/text.h"

#include <criterion/criterion.h>
#include <string.h>

Test(sim_text, any_capacity_keeps_a_prefix_and_writes_no_further)
{
    static const char whole[] = "m1 leads, term 12";
    for (size_t capacity = 1; capacity <= sizeof whole + 1; capacity++) {
        char memory[sizeof whole + 2];
        memset(memory, '#', sizeof memory);
        struct sim_text text = sim_text_in(memory, capacity);
        sim_text_add(&text, "m%d", 1);
        sim_text_add(&text, "%s", "");
        sim_text_add(&text, " leads, term %d", 12);

        cr_assert_eq(text.length, capacity < sizeof whole ? capacity - 1 : strlen(whole));
        cr_assert_eq(strlen(memory), text.length);
        cr_assert_eq(memcmp(memory, whole, text.length), 0);
        cr_assert_eq(memory[capacity], '#');
    }
}

Test(sim_text, separators_stand_only_between_items)
{
    char list[12] = "";
    sim_text_append_item(list, sizeof list, ", ", "m%d", 1);
    sim_text_append_item(list, sizeof list, ", ", "m%d", 2);
    cr_assert_str_eq(list, "m1, m2");

    sim_text_append(list, sizeof list, " and %s", "others");
    sim_text_append_item(list, sizeof list, ", ", "m%d", 3);
    cr_assert_str_eq(list, "m1, m2 and ");
}
