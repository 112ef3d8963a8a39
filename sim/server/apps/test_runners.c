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
    const char *go = strstr(line, forms[0].before);
    if (go && go - line <= (ptrdiff_t)strlen("\\x16") &&
        line[0] != ' ') { /* go test -json marks its own lines. */
        line = go;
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
