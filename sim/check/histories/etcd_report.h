/* Converts the requests in etcd's robustness reports (client-N/operations.json) into operations on single
 * keys. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_ETCD_REPORT_H
#define SIM_CHECK_HISTORIES_ETCD_REPORT_H

#include "sim/check/histories/event.h"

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

#endif
