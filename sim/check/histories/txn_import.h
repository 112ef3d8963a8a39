/* Reads recorded events into a history of transactions: pairs them, and orders them by line or by time. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_TXN_IMPORT_H
#define SIM_CHECK_HISTORIES_TXN_IMPORT_H

#include "sim/check/histories/import.h"
#include "sim/check/histories/order.h"
#include "sim/check/histories/steps.h"

/* Where a transaction stands in the files. */
struct check_origin {
    uint32_t text;
    uint32_t line;
    uint32_t end_line; /* 0 without a completion in the same text. */
    uint32_t next;     /* While it is open: its process's previous open transaction. */
    uint64_t digest;   /* Of what it asked for. */
};

struct check_txn_import {
    struct check_txns *txns;      /* Owned. */
    struct check_origin *origins; /* By slot. */
    bool is_open_ended;           /* Events say which reads are final, so the last ones need not be. */
    bool needs_invocations;       /* The check uses real-time order. */
    uint32_t text_count;
    uint32_t text; /* The current one. */
    uint32_t origin_capacity;
    uint32_t event_count;
    struct check_steps steps;
    struct check_table open;  /* A process, or a :txn-id, to its latest open transaction. */
    struct check_order order; /* The times of all events. */
    bool is_whole;            /* Some operation has both its times. */
    bool is_untimed;          /* Some event has no time, or one that is coarser than the order of lines. */
    bool goes_back;           /* Times decrease somewhere, */
    bool is_unindexed;        /* and no :index confirms the order of lines. */
    int64_t index;
};

void check_txn_import_init(struct check_txn_import *import, enum check_txn_model model, uint32_t text_count);
void check_txn_import_release(struct check_txn_import *import);
/* Reads the next of `text_count` texts, which is not needed afterwards. On failure, sets its error and line. */
bool check_txn_import_read(struct check_txn_import *import, struct check_text *text);
/* Completes the history after the last text. */
void check_txn_import_finish(struct check_txn_import *import);

#endif
