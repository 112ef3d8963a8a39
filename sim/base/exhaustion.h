/* The end of a process that has run out of memory. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_EXHAUSTION_H
#define SIM_BASE_EXHAUSTION_H

/* Print "out of memory" and exit with status 2, without allocating. */
_Noreturn void sim_out_of_memory(void);

#endif
