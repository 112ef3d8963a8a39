/* What the Antithesis SDKs and their instrumentation look up in libvoidstar.so. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_SDK_VOIDSTAR_H
#define SIM_SERVERS_SERVER_SDK_VOIDSTAR_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

void fuzz_json_data(const char *data, size_t size);
uint64_t fuzz_get_random(void);
int fuzz_getchar(void);
void fuzz_flush(void);
void fuzz_set_source_name(const char *name);
size_t init_coverage_module(size_t edge_count, const char *symbol_file);
bool notify_coverage(size_t edge);
void trace_guards(const uint32_t *start, const uint32_t *end) __asm__("__sanitizer_cov_trace_pc_guard_init");
void trace_guard(const uint32_t *guard) __asm__("__sanitizer_cov_trace_pc_guard");
void trace_guard_at(const uint32_t *guard, uint64_t edge) __asm__("__sanitizer_cov_trace_pc_guard_internal");

#endif
