/* txn_generate COUNT [strict|snapshot|committed]: prints the list-append history of a simulated database with that
 * isolation, for measuring `faultline check`. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/check/models/store.h"

#include <stdlib.h>
#include <string.h>

int main(int argc, char **argv)
{
    static const char *const names[] = {"strict", "snapshot", "committed"};
    struct store_options options = {.model = CHECK_TXN_LIST_APPEND, .seed = 1, .unknown_percent = 1};
    options.count = argc > 1 ? (uint32_t)strtoul(argv[1], NULL, 10) : 0;
    while (argc > 2 && options.isolation < STORE_COMMITTED &&
           strcmp(argv[2], names[options.isolation]) != 0) {
        options.isolation++;
    }
    if (options.count == 0 || (argc > 2 && strcmp(argv[2], names[options.isolation]) != 0)) {
        fputs("usage: txn_generate COUNT [strict|snapshot|committed]\n", stderr);
        return 2;
    }
    bool has_struck;
    struct check_txns *txns = store_run(&options, &has_struck);
    check_txns_write_edn(txns, stdout);
    check_txns_free(txns);
    return fflush(stdout) != 0;
}
