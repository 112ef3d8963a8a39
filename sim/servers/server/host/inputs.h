/* What a run took from its host: each file that it read, and a few facts such as the processor.
 *
 * A replay line carries them as one word, with a short hash for each. The line needs no names, since the
 * run that replays it has the names of its own inputs, and looks for their hashes. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_HOST_INPUTS_H
#define SIM_SERVERS_SERVER_HOST_INPUTS_H

#include <stdbool.h>
#include <stdint.h>

enum { SERVER_MARK_SIZE = 3 };

struct server_input {
    char *name;      /* A file's path on the simulated machine, or a phrase. */
    char *host_path; /* NULL unless it is a file. */
    uint64_t stamp;  /* Of the file when it was hashed. */
    uint64_t hash;
    uint32_t place; /* In this run's order of first use, from 1; 0 if it has not been used. */
};

/* Zero-initialise. It outlives runs, so that a file is hashed once. */
struct server_inputs {
    struct server_input *items;
    uint32_t count;
    uint32_t capacity;
    uint32_t used_count;
};

void server_inputs_release(struct server_inputs *inputs);
/* Forgets which files were used. Facts stay in use. */
void server_inputs_reset(struct server_inputs *inputs);
void server_inputs_set_fact(struct server_inputs *inputs, const char *name, uint64_t hash);
/* For linux_kernel_watch_files; `context` is the inputs. */
void server_inputs_note_file(void *context, const char *path, const char *host_path);

/* The input at a place, from 1 to `used_count`. */
const struct server_input *server_input_at(const struct server_inputs *inputs, uint32_t place);
/* The word for a replay line, for free(). */
char *server_inputs_word(const struct server_inputs *inputs);
bool server_inputs_is_word(const char *text);
/* Did the run that gave this word have the same input? */
bool server_input_is_in(const struct server_input *input, const char *word);

#endif
