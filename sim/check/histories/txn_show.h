/* Presents the verdict on a recorded history of transactions as text, JSON or a page. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_TXN_SHOW_H
#define SIM_CHECK_HISTORIES_TXN_SHOW_H

#include "sim/check/histories/file.h"
#include "sim/check/histories/txn_import.h"
#include "sim/check/models/models.h"

struct check_txn_show {
    const struct check_request *request;
    const struct check_level *level; /* May be NULL. */
    const struct check_anomalies *result;
    const struct check_origin *origins;
};

void check_txn_show_text(const struct check_txn_show *show);
void check_txn_show_json(const struct check_txn_show *show);
/* Returns false if the request's page cannot be written. */
bool check_txn_show_page(const struct check_txn_show *show);

#endif
