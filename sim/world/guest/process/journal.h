/* Compares a process core's replies in two runs of one seed. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_PROCESS_JOURNAL_H
#define SIM_WORLD_GUEST_PROCESS_JOURNAL_H

#include "core/base/bytes.h"

/* Start recording lines, or comparing them with the recording. */
void guest_journal_keep(void);
void guest_journal_compare(void);
void guest_journal_add(uint64_t id, uint64_t step, struct base_bytes asked, struct base_bytes answered);
/* Describes the first differing reply, or returns "". */
const char *guest_journal_difference(void);

#endif
