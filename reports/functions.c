/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/functions.h"

#include "sim/campaign/memory.h"

#include <stdlib.h>
#include <string.h>

void report_functions_add(struct report_functions *functions, struct report_function function)
{
    function.package = sim_copy_text(function.package);
    function.file = sim_copy_text(function.file);
    function.name = sim_copy_text(function.name);
    functions->items = campaign_grow(functions->items, functions->count, sizeof function);
    functions->items[functions->count++] = function;
}

static void release(const struct report_function *function)
{
    free((void *)(uintptr_t)function->package);
    free((void *)(uintptr_t)function->file);
    free((void *)(uintptr_t)function->name);
}

static int compare(const void *left, const void *right)
{
    const struct report_function *a = left;
    const struct report_function *b = right;
    int order = strcmp(a->package, b->package);
    order = order != 0 ? order : strcmp(a->file, b->file);
    return order != 0 ? order : strcmp(a->name, b->name);
}

void report_functions_settle(struct report_functions *functions)
{
    if (functions->count == 0) {
        return;
    }
    qsort(functions->items, functions->count, sizeof functions->items[0], compare);
    struct report_function *last = functions->items;
    for (const struct report_function *next = last + 1; next < functions->items + functions->count; next++) {
        if (compare(last, next) == 0) {
            last->is_reached |= next->is_reached;
            last->line = next->line < last->line ? next->line : last->line;
            release(next);
        } else {
            *++last = *next;
        }
    }
    functions->count = (size_t)(last - functions->items) + 1;
}

void report_functions_release(struct report_functions *functions)
{
    for (size_t i = 0; i < functions->count; i++) {
        release(&functions->items[i]);
    }
    free(functions->items);
    *functions = (struct report_functions){0};
}

bool report_functions_next(const struct report_functions *functions, struct report_package *package)
{
    size_t start = package->first ? (size_t)(package->first - functions->items) + package->count : 0;
    if (start == functions->count) {
        return false;
    }
    *package = (struct report_package){.first = &functions->items[start]};
    while (start + package->count < functions->count &&
           strcmp(package->first[package->count].package, package->first->package) == 0) {
        package->reached_count += package->first[package->count++].is_reached;
    }
    return true;
}

size_t report_functions_reached(const struct report_functions *functions)
{
    size_t count = 0;
    for (size_t i = 0; i < functions->count; i++) {
        count += functions->items[i].is_reached;
    }
    return count;
}
