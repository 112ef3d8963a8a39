/* `faultline check` for transactions, logs, sets, queues, counters and banks. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_TXN_FILE_H
#define SIM_CHECK_HISTORIES_TXN_FILE_H

#include "sim/check/histories/file.h"

/* The command line. Strings are NULL if not given. */
struct check_txn_request {
    struct check_request common;
    const char *consistency;
    const char *total;
    bool allows_duplicates;
    bool allows_stale_reads;
    bool allows_negative_balances;
};

/* Checks the files against any model, registers included, and prints the verdict. Returns the exit status. */
int check_any_files(const struct check_txn_request *request);

#endif
