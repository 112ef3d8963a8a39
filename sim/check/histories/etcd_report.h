/* Converts the requests in etcd's robustness reports (client-N/operations.json) into operations on single
 * keys. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_ETCD_REPORT_H
#define SIM_CHECK_HISTORIES_ETCD_REPORT_H

#include "sim/check/histories/event.h"
#include "sim/check/histories/revisions.h"

struct check_etcd_call {
    const struct check_datum *key;
    const struct check_datum *value; /* Long values are given as a hash; "" if neither is present. */
    const struct check_datum *hash;
    bool is_write;
    bool is_absent;   /* Deleted, or read as absent. */
    bool is_dated;    /* A read at an explicit revision. */
    int64_t revision; /* 0 if the outcome is unknown. */
    int64_t modified;
};

/* Turns one request of etcd's robustness reports into what it says about the store at a revision. */
struct check_etcd_fact {
    struct check_etcd_call call; /* For a list, `key` is its start. */
    struct check_revised_detail detail;
    const struct check_datum *end; /* Of a list. */
};

typedef void check_etcd_visitor(void *context, const struct check_etcd_fact *fact);

/* Returns NULL, or what was expected of a request that cannot be read. */
const char *check_etcd_request_read(const struct check_data *data, const struct check_event *event,
                                    check_etcd_visitor *visit, void *context);

#endif
