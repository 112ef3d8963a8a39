/* A process that answers a line for each that it reads. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_GUEST_PROCESS_PROCESS_H
#define SIM_GUEST_PROCESS_PROCESS_H

#include "core/base/bytes.h"

struct guest_process;

/* `sh -c "exec COMMAND"`, at fixed addresses and without a secret for hash tables. NULL: it
 * cannot be started. */
struct guest_process *guest_process_new(const char *command);
void guest_process_free(struct guest_process *process);

enum guest_process_answer {
    GUEST_ANSWERED,
    GUEST_ANSWERED_TWICE, /* More stands behind the line's end. */
    GUEST_SILENT,         /* For 10 s. */
    GUEST_DIED
};

/* Write the line, which ends with '\n', and read one. It is borrowed until the next call. */
enum guest_process_answer guest_process_ask(struct guest_process *process, struct base_bytes line,
                                            struct base_bytes *answer);
/* The first and the last lines it has printed to standard error, and how it ended. */
void guest_process_last_words(struct guest_process *process, char *out, size_t size);

#endif
