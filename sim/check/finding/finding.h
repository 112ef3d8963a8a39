/* A finding is the record of a violation: the rule that was broken, named operands, and the operations that witness it.
 *
 * A checker builds one and hands it to check_report. Everything that people and programs see is derived from it:
 *
 *     sentence     [LOCATION: ][SUBJECT ]RULE[: MESSAGE][ [at FRAME]][DETAIL][; note: NOTE]...
 *     signature    the checker, and the parts before DETAIL without their numbers
 *     timeline     every operation of the witness, and events that concern the operands
 *     run.finding  the rule, message, frame, operands and witness, for a catalogue's conditions
 *
 * Users' --known files and catalogues therefore depend on rules and on the names of operands. Details and notes are
 * free to change. A finding from check_violate has no rule: its detail is the whole sentence, and prose.h reads that. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_FINDING_FINDING_H
#define SIM_CHECK_FINDING_FINDING_H

#include "sim/check/check.h"
#include "sim/check/models/anomaly.h"

enum check_operand_kind {
    CHECK_OPERAND_NUMBER,
    CHECK_OPERAND_FLAG,
    CHECK_OPERAND_TIME,    /* An instant or a duration, in nanoseconds. */
    CHECK_OPERAND_MACHINE, /* The number of a member, client or application. */
    CHECK_OPERAND_REVISION,
    CHECK_OPERAND_INDEX, /* Of a log entry. */
    CHECK_OPERAND_TERM,
    CHECK_OPERAND_LEASE, /* This and the next are shown in hexadecimal. */
    CHECK_OPERAND_ID,    /* Of a member or cluster. */
    CHECK_OPERAND_KEY,   /* The kinds from here on have `bytes`, and the others `number`. */
    CHECK_OPERAND_VALUE, /* Of a key; possibly only its first bytes. */
    CHECK_OPERAND_TEXT,
    CHECK_OPERAND_KIND_COUNT
};

struct check_operand {
    const char *name;
    enum check_operand_kind kind;
    int64_t number;
    struct base_bytes bytes; /* Followed by a zero byte. */
};

/* One attempt of a client's operation, as the checker saw it. Texts may be NULL. */
struct check_witness {
    uint32_t client;  /* Its machine; 0 if unknown. */
    uint32_t member;  /* Where it was sent; 0 if unknown. */
    uint64_t sent_ns; /* 0 if unknown. */
    uint64_t
        returned_ns; /* When the reply arrived, even if the caller had given up by then; 0 if none did. */
    enum check_txn_outcome outcome; /* A swap whose comparison did not hold has CHECK_TXN_FAILED. */
    const char *text; /* For people, without member and times; NULL to derive it from the next four. */
    /* On a register. Texts are as a sentence shows them, with quotes. A NULL value stands for an absent key. */
    const char *action; /* "get", "put", "delete" or "cas". */
    const char *key;
    const char *value;    /* Read or written. */
    const char *expected; /* What a swap compared the key with. */
    /* In an anomaly: as in struct check_party. Only the operations of a cycle have a label. */
    uint64_t id;
    enum check_edge_kind edge;
    const char *label;
    const char *reason;
};

/* What a catalogue says about a finding. */
struct check_bug {
    const char *id; /* The first three are set if it has identified the bug. */
    const char *title;
    const char *fix;       /* "fixed in 3.7.0" */
    const char *resembles; /* Otherwise, possibly: "#1 (cause not seen), #2 (fixed in 3.5.1)". */
};

/* Owns its texts, each of which may be NULL. Assign them from check_finding_text. None has a limit on its size. */
struct check_finding {
    enum check_judge checker;
    uint64_t time_ns;
    uint32_t machine;     /* Where it was found; 0 for nowhere. */
    const char *location; /* Of an assertion: "bank.go:12". */
    const char *subject;  /* The name of a process that has failed: "m1". */
    const char *rule;     /* "stale read", "G2-item", "exited unexpectedly". */
    const char *message;  /* The system's or the scenario's own words. They are part of the signature. */
    const char *frame;    /* Of a crash. */
    const char *detail;   /* Includes the punctuation that joins it to what precedes it. */
    bool is_of_one_key;   /* Its checker judges each key by itself, and can go on with the others. */
    bool is_hang;         /* Something failed to finish, so a report shows the servers' stacks. */
    struct check_bug bug;
    struct check_operand *operands; /* A name occurs once, except "keys", which lists those of an anomaly. */
    uint32_t operand_count;
    struct check_witness *witness; /* The operation that exposed the violation comes first. */
    uint32_t witness_count;
    const char **notes;
    uint32_t note_count;
    char **texts; /* The storage of all texts. */
    uint32_t text_count;
    struct check_finding *
        *also; /* The run's other known findings, one for each bug. They have no such list. */
    uint32_t also_count;
};

/* All functions copy the texts that they are given. */
struct check_finding *check_finding_new(enum check_judge checker, uint64_t time_ns, uint32_t machine,
                                        const char *rule);
/* Both accept NULL. */
struct check_finding *check_finding_copy(const struct check_finding *finding);
void check_finding_free(struct check_finding *finding);

/* Returns one line that lives as long as the finding. Control characters become question marks. */
const char *check_finding_text(struct check_finding *finding, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Adds or replaces an operand, unless it is machine 0 or lease 0. */
void check_finding_number(struct check_finding *finding, const char *name, enum check_operand_kind kind,
                          int64_t number);
void check_finding_time(struct check_finding *finding, const char *name, uint64_t time_ns);
void check_finding_bytes(struct check_finding *finding, const char *name, enum check_operand_kind kind,
                         struct base_bytes bytes);
void check_finding_witness(struct check_finding *finding, struct check_witness operation);
/* Appends to the detail, which starts with ": ". */
void check_finding_describe(struct check_finding *finding, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
void check_finding_note(struct check_finding *finding, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* Filters the texts that may come from a program or a scenario; see sim/base/environment.h. */
void check_finding_hide_environment(struct check_finding *finding);

/* The first operand with this name, or NULL. */
const struct check_operand *check_finding_operand(const struct check_finding *finding, const char *name);
/* Writes the sentence. If it is too long, the message and detail give way to the frame, the notes and the bug. */
void check_finding_render(const struct check_finding *finding, struct check_violation *out);

/* Like check_violate, for a record. Frees it, or keeps it until the next run. */
void check_report(struct check *check, struct check_finding *take_finding);
/* The record of what check_first or check_first_known has returned. */
const struct check_finding *check_finding_of(const struct check *check,
                                             const struct check_violation *violation);

#endif
