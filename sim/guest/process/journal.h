/* The lines of two runs of one seed, held against each other. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_GUEST_PROCESS_JOURNAL_H
#define SIM_GUEST_PROCESS_JOURNAL_H

#include "core/base/bytes.h"

/* From now on lines are kept; or compared with those that were. */
void guest_journal_keep(void);
void guest_journal_compare(void);
void guest_journal_add(uint64_t id, uint64_t step, struct base_bytes asked, struct base_bytes answered);
/* The first line that was answered differently, with both answers; "": there was none. */
const char *guest_journal_difference(void);

#endif
