/* A child process that replies to each input line with one output line. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_PROCESS_PROCESS_H
#define SIM_WORLD_GUEST_PROCESS_PROCESS_H

#include "core/base/bytes.h"

struct guest_process;

/* False if children get random addresses after all. Docker's default seccomp profile has that effect. */
bool guest_process_has_fixed_addresses(void);
/* Runs `sh -c "exec COMMAND"` without address or Python hash randomisation. Returns NULL on failure. */
struct guest_process *guest_process_new(const char *command);
void guest_process_free(struct guest_process *process);

enum guest_process_answer {
    GUEST_ANSWERED,
    GUEST_ANSWERED_TWICE, /* More output follows the line. */
    GUEST_SILENT,         /* No complete line within 10 s and 256 MiB. */
    GUEST_DIED
};

/* Writes a line ending in '\n' and reads the reply, which is valid until the next call. */
enum guest_process_answer guest_process_ask(struct guest_process *process, struct base_bytes line,
                                            struct base_bytes *answer);
/* Describes the exit status, with the line of standard error that names the failure. */
void guest_process_last_words(struct guest_process *process, char *out, size_t size);
/* The same, and also gives the lines around it. */
struct guest_last_lines;
void guest_process_last_lines(struct guest_process *process, struct guest_last_lines *lines, char *out,
                              size_t size);

#endif
