/* Counts log lines by their form, which is the list of their distinct words.
 *
 * A word is a run of letters, digits and underscores. One with a digit is left out, since it is a number, a time or an id.
 * Nothing here knows what a word means. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_TRAIL_LINE_FORMS_H
#define SIM_SERVERS_SERVER_TRAIL_LINE_FORMS_H

#include "core/base/map.h"
#include "sim/world/trace/trail.h"

enum { SERVER_FORM_WORDS_MAX = 48, SERVER_FORMS_MAX = 1 << 14 };

struct server_line_form {
    uint32_t words[SERVER_FORM_WORDS_MAX]; /* Hashes. */
    uint32_t word_count;
    struct sim_unusual_line line;
};

struct server_line_forms {
    struct base_map forms; /* By their words. Further ones than SERVER_FORMS_MAX are dropped. */
    uint64_t from_ns;      /* A form quotes its first line from this time on, or else its last. */
};

/* The words of clients' keys and values. */
struct server_word_set {
    struct base_map words;
};

void server_word_set_init(struct server_word_set *set);
void server_word_set_release(struct server_word_set *set);
void server_word_set_add(struct server_word_set *set, struct base_bytes text);

/* Sets the words and the text. */
void server_line_form_read(struct server_line_form *form, const char *text);
void server_line_form_remove_words(struct server_line_form *form, const struct server_word_set *set);

void server_line_forms_init(struct server_line_forms *forms, uint64_t from_ns);
void server_line_forms_release(struct server_line_forms *forms);
/* Copies the form, or adds its lines to those with the same words. */
void server_line_forms_add(struct server_line_forms *forms, const struct server_line_form *form);
/* The form with the same words, or NULL. */
struct server_line_form *server_line_forms_find(const struct server_line_forms *forms,
                                                const struct server_line_form *like);

#endif
