/* A small Raft key-value server with a switch for each mistake of flaws.csv. README.md has its options.
 *
 * The server asserts nothing about the protocol, so a mistake shows only through what clients see. One thread does all
 * work, and syncs before it replies. Nothing is freed that the log or the store may share. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef TESTS_FLAWS_RAFT_RAFTKV_H
#define TESTS_FLAWS_RAFT_RAFTKV_H

#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { HEARTBEAT_MS = 100, ELECTION_MS = 300, LEASE_MS = 270, CALL_MS = 2000, CLIENT_MS = 3000 };
enum { BATCH = 8, CHUNK_BYTES = 16384, MEMBERS_MAX = 8, CONNECTIONS_MAX = 512 };

#define NOTHING "-" /* As a key, an entry without a command. As a value, a deletion. */

struct text {
    char *data;
    size_t size, capacity;
};

struct entry {
    long term, offset;
    const char *key, *value;
};

struct connection {
    int fd, peer;
    bool is_client, is_connecting, has_received;
    struct text in, out;
    enum { IDLE, WRITING, READING } request;
    long deadline, index, term, round;
    const char *key, *value;
};

struct raft {
    int id, count;
    enum { FOLLOWER, CANDIDATE, LEADER } role;
    long now, term, vote;
    long base, base_term; /* The last entry that the snapshot includes. */
    long last, commit, applied;
    long election_at, heartbeat_at;
    long snapshot_entries;
    struct text snapshot;
};

extern struct raft raft;
extern struct connection connections[CONNECTIONS_MAX];
extern int connection_count;

/* main.c */
bool has(const char *option_or_mistake);
long option(const char *name_and_equals, long otherwise);
long min(long a, long b);
long max(long a, long b);
void must(bool is_ok);
void reserve(struct text *text, size_t size);
__attribute__((format(printf, 2, 3))) void add(struct text *text, const char *format, ...);
const char *word(char **rest);
long number(char **rest);
void call(int peer, struct text *take_message);
void answer(struct connection *client, const char *status, const char *value);

/* storage.c */
struct entry *entry_at(long index);
long term_at(long index);
const char *store_get(const char *key);
void store_set(const char *key, const char *value);
void save_vote(void);
void save_counter(void);
void log_append(long term, const char *key, const char *value);
void log_truncate(long first);
void log_sync(void);
void log_rewrite(void);
void snapshot_take(void);
void snapshot_install(long index, long term, const char *data);
void recover(void);

/* raft.c */
void raft_start(void);
void raft_tick(void);
void raft_on_client(struct connection *client, char *rest);
void raft_on_peer(struct text *reply, char *rest);
void raft_advance(void);

#endif
