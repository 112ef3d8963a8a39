/* Reads and extends a file of bbolt, etcd's database. Every offset in a file is untrusted. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_DATA_BOLT_H
#define SIM_WORLD_DATA_BOLT_H

#include "core/base/bytes.h"

/* A page is given as the rest of the file from its start, and a bucket as the value that the root has for its name. */
struct bolt_file {
    struct base_bytes bytes;
    uint64_t page_bytes;
    struct base_bytes root;
};

struct bolt_pair {
    struct base_bytes key;
    struct base_bytes value;
};

/* --- reading; whatever is missing is empty --- */

bool sim_bolt_has_magic(struct base_bytes bytes);
struct bolt_file sim_bolt_open(struct base_bytes bytes);
struct base_bytes sim_bolt_bucket(const struct bolt_file *file, const char *name);
/* The last pair whose key is not greater than `key`. */
struct bolt_pair sim_bolt_seek(const struct bolt_file *file, struct base_bytes bucket, const char *key);
struct base_bytes sim_bolt_get(const struct bolt_file *file, struct base_bytes bucket, const char *key);
/* Visits the pairs in order. Returns false if the tree is malformed, or as soon as `visit` does. */
bool sim_bolt_walk(const struct bolt_file *file, struct base_bytes bucket,
                   bool (*visit)(void *context, struct bolt_pair pair), void *context);
/* The first eight bytes, big-endian, as etcd stores numbers. */
uint64_t sim_bolt_number(struct base_bytes bytes);

/* --- writing --- */

enum { BOLT_BUCKET_BYTES = 16 };
enum bolt_page_kind { BOLT_LEAF, BOLT_BRANCH, BOLT_BUCKETS };

/* `bytes` is a whole number of pages, of which the first two are for the meta pages. */
struct bolt_writer {
    struct base_buffer bytes;
    uint64_t page_bytes;
};

/* Appends a page with these sorted pairs, and writes a reference to it: a value for a branch or for the buckets. */
void sim_bolt_add_page(struct bolt_writer *writer, enum bolt_page_kind kind, const struct bolt_pair *pairs,
                       uint32_t count, uint8_t reference[BOLT_BUCKET_BYTES]);
/* Makes these sorted buckets the file's only ones. bbolt finds the free pages itself. */
void sim_bolt_commit(struct bolt_writer *writer, const struct bolt_pair *buckets, uint32_t count);

#endif
