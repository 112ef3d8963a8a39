/* Turns one request of etcd's robustness reports into what it says about the store at a revision. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_ETCD_REQUEST_H
#define SIM_CHECK_HISTORIES_ETCD_REQUEST_H

#include "sim/check/histories/etcd_report.h"
#include "sim/check/histories/revisions.h"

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
