/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/module_cache.h"

#include "sim/script/syntax/tree.h"

#include <string.h>

static struct script_cached_module *cached_modules;

struct script_cached_module *script_module_cache_enter(const char *path, struct base_buffer take_text,
                                                       size_t from)
{
    const struct base_bytes text = base_buffer_view(&take_text);
    for (struct script_cached_module *module = cached_modules; module; module = module->next) {
        if (strcmp(module->path, path) == 0 && base_bytes_equal(base_buffer_view(&module->text), text)) {
            base_buffer_release(&take_text);
            return module;
        }
    }

    struct script_cached_module *module = sim_allocate(sizeof *module);
    *module = (struct script_cached_module){.next = cached_modules,
                                            .path = sim_copy_text(path),
                                            .text = take_text,
                                            .tree = script_tree_new(text, from)};
    base_buffer_init(&module->code, &sim_memory);
    cached_modules = module;
    return module;
}
