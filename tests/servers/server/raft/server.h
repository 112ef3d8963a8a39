/* A small Raft store for the tests. Options choose its packaging, and at most one flaw; README.md lists them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef TESTS_SERVERS_SERVER_RAFT_SERVER_H
#define TESTS_SERVERS_SERVER_RAFT_SERVER_H

#include <poll.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { MEMBERS_MAX = 9, ENTRIES_MAX = 200000, CLIENTS_MAX = 512, WORD_BYTES = 100, MESSAGE_BYTES = 1400 };

enum operation {
    NOTHING = '-',
    READ = 'r',
    WRITE = 'w',
    SWAP = 'c',
    DELETE = 'd',
    READ_OWN = 'o',
    ASK_LEADER = 'l'
};

enum outcome { STORED, FOUND, ABSENT, MISMATCH, NOT_LEADER, TIMED_OUT };

/* Reads go through the log too. Keys and values have no white space. */
struct entry {
    uint64_t id; /* Identifies the client's request; 0 for none. */
    int term;
    enum operation operation;
    char key[WORD_BYTES], value[WORD_BYTES], expected[WORD_BYTES];
};

struct raft {
    int id, count; /* Members are numbered from 1. */
    int election_ms;

    /* Durable. */
    int term, vote, last;
    struct entry log[ENTRIES_MAX]; /* From index 1 to `last`. */

    int leader, commit, applied;
    unsigned votes; /* As bits; 0 unless it is a candidate. */
    int next[MEMBERS_MAX + 1], match[MEMBERS_MAX + 1];
    int64_t due_ms; /* The time of the next election or heartbeat. */
    bool has_restarted;
};

extern struct raft raft;

/* main.c */
const char *option(const char *name);
bool option_is(const char *name, const char *value);
bool has_flaw(const char *name);
int64_t now_ms(void);
uint32_t random_number(void);
uint32_t hash(const void *bytes, size_t size);
_Noreturn void die(const char *what);
void send_to_peer(int peer, const char *text);

/* raft.c */
void raft_start(int id, int count);
void raft_tick(void);
void raft_receive(char *text);
/* The answer comes through clients_answer, possibly at once. */
void raft_request(struct entry request);

/* storage.c */
void storage_load(void);
/* Writes the term and the vote, and the entry at `index` unless that is 0. That entry becomes the last. */
void storage_save(int index);
void storage_sync(void);

/* grpc.c */
void grpc_greet(int fd);
/* Returns whether the request is complete. */
bool grpc_parse(const uint8_t *bytes, size_t size, struct entry *out);
void grpc_reply(int fd, enum outcome outcome, const char *value);

/* clients.c */
void clients_accept(int listener);
/* Adds the connections whose requests are incomplete, and returns their number. */
int clients_watch(struct pollfd *out);
void clients_read(int fd);
void clients_take_maelstrom(char *line);
void clients_expire(void);
void clients_answer(uint64_t id, enum outcome outcome, const char *value);

#endif
