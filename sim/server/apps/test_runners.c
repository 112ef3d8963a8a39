/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/server/apps/test_runners.h"

#include <string.h>

struct base_bytes server_failed_test(const char *line)
{
    /* The name is one word, between the two texts. */
    static const struct {
        const char *before;
        const char *after;
    } forms[] = {
        {"--- FAIL: ", " ("},     /* Go */
        {"test ", " ... FAILED"}, /* Rust */
        {"FAILED ", ""},          /* pytest */
        {"[  FAILED  ] ", " ("},  /* GoogleTest */
    };

    /* Since Go 1.20, go test -json marks its own lines with a control character, which a log shows as a space. */
    bool is_marked = strstr(line, forms[0].before) == line + 1;
    if (is_marked) {
        line++;
    }

    for (size_t i = 0; i < sizeof forms / sizeof forms[0]; i++) {
        size_t before = strlen(forms[i].before);
        if (strncmp(line, forms[i].before, before) != 0) {
            continue;
        }
        size_t size = strcspn(line + before, " ");
        bool is_summary = line[before] == '('; /* Of Python's unittest. */
        if (!is_summary && strncmp(line + before + size, forms[i].after, strlen(forms[i].after)) == 0) {
            return (struct base_bytes){(const uint8_t *)line + before, size};
        }
    }
    return (struct base_bytes){0};
}
