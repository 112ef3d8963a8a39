/* The tree of a message whose schema is unknown, and paths into such trees. All decoders of this folder produce it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_PEERS_VALUE_H
#define SIM_SERVERS_SERVER_PEERS_VALUE_H

#include "core/base/arena.h"

enum {
    SERVER_MESSAGE_BYTES_MAX = 16 << 20,
    SERVER_MESSAGE_VALUES_MAX = 1 << 20,
    SERVER_VALUE_DEPTH_MAX = 32,
    SERVER_PATH_STEPS_MAX = 6,
    SERVER_FIELD_NAME_BYTES = 40
};

enum server_value_kind {
    SERVER_VALUE_NULL,
    SERVER_VALUE_NUMBER, /* An integer. */
    SERVER_VALUE_FLAG,   /* The number is 0 or 1. */
    SERVER_VALUE_TEXT,
    SERVER_VALUE_LIST,
    SERVER_VALUE_OBJECT,
    SERVER_VALUE_WORDS /* A line of text. Its children are the words. */
};

struct server_value {
    struct server_value *next;  /* The next child of its parent. */
    struct server_value *first; /* A text has children too, if it can also be read as a structure. */
    struct server_value *last;
    uint64_t key; /* Unique among its siblings: a position, a field's number, or the hash of a name. */
    struct base_bytes name; /* Empty if the encoding has none. */
    struct base_bytes
        text; /* The bytes of a text, and of anything else that was read from bytes of unknown meaning. */
    int64_t number;
    uint32_t count; /* The number of children. */
    enum server_value_kind kind;
};

/* The memory of one message. Values borrow their texts from it, or from the decoder's input. */
struct server_values {
    struct base_arena arena;
    uint32_t count;
    bool is_full; /* The message has exceeded a limit, so its tree is incomplete. */
    struct server_value spare;
};

void server_values_init(struct server_values *values);
void server_values_release(struct server_values *values);
void server_values_reset(struct server_values *values);
/* Appends a null value to `parent`, which is NULL for a root. Its key is its position. */
struct server_value *server_value_add(struct server_values *values, struct server_value *parent);
/* The same for a member of an object. `name` is borrowed. */
struct server_value *server_value_add_named(struct server_values *values, struct server_value *parent,
                                            struct base_bytes name);
/* Makes it a number if the borrowed text is a decimal integer, as which some encoders write 64 bits. */
void server_value_set_text(struct server_value *value, struct base_bytes text);
/* A copy that borrows nothing, and lives as long as the arena. */
struct server_value *server_value_copy(struct base_arena *arena, const struct server_value *value);

/* These accept NULL for an absent value. */

const struct server_value *server_value_child(const struct server_value *parent, uint64_t key);
const struct server_value *server_value_named(const struct server_value *parent, const char *name);
bool server_value_is_scalar(const struct server_value *value);
/* Encoders leave out zeros, so an absent value is 0. Returns false for a text or a structure. */
bool server_value_number(const struct server_value *value, int64_t *out);
/* Equal for equal scalars, and 0 for those that an encoder may leave out. A structure counts as 1. */
uint64_t server_value_identity(const struct server_value *value);
/* Appends the content, in which a client's value can be searched for. */
void server_value_flatten(const struct server_value *value, struct base_buffer *out);

/* --- paths --- */

struct server_path {
    uint64_t keys[SERVER_PATH_STEPS_MAX];
    uint32_t depth;
    char name[SERVER_FIELD_NAME_BYTES]; /* The name of the last step, in lower case; may be empty. */
};

/* Returns NULL if the tree has no such value. */
const struct server_value *server_path_find(const struct server_path *path, const struct server_value *root);
/* `parent` has fewer than SERVER_PATH_STEPS_MAX steps. */
struct server_path server_path_to_child(const struct server_path *parent, const struct server_value *child);
struct server_path server_path_to_parent(const struct server_path *path);
bool server_path_starts_with(const struct server_path *path, const struct server_path *start);
bool server_path_equals(const struct server_path *a, const struct server_path *b);

#endif
