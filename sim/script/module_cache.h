/* Many files require the same modules, as the four fuzzers do. A process parses and compiles each module once. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_MODULE_CACHE_H
#define SIM_SCRIPT_MODULE_CACHE_H

#include "sim/script/state.h"

/* Lives until the process ends. */
struct script_cached_module {
    struct script_cached_module *next;
    char *path;
    struct base_buffer text;
    struct base_buffer code;  /* Empty until the first file has compiled it. */
    struct script_tree *tree; /* NULL if the text is not Lua. */
};

/* Returns the module with this path and text. A new one is parsed from offset `from`. */
struct script_cached_module *script_module_cache_enter(const char *path, struct base_buffer take_text,
                                                       size_t from);

#endif
