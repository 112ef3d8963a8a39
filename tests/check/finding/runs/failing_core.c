/* The core of tests/world/guest/wrong.c, with further mistakes that end its process at the first proposal. */
/* SPDX-License-Identifier: Apache-2.0 */
#define faultline_core wrong_core
#include "../../../world/guest/wrong.c" /* NOLINT(bugprone-suspicious-include) */
#undef faultline_core

#include <assert.h>

static int *volatile nowhere;

static void propose_or_fail(void *context, uint64_t request, struct fl_bytes command)
{
    struct node *node = context;
    assert(!does(node, "assertion"));
    if (does(node, "crash")) {
        *nowhere = 1;
    }
    if (does(node, "fatal error")) {
        node->host.stop(node->host.context, "on purpose");
        return;
    }

    propose(context, request, command);
}

const struct fl_core faultline_core = {.version = FL_CORE_VERSION,
                                       .name = "failing on purpose",
                                       .start = start,
                                       .receive = receive,
                                       .propose = propose_or_fail,
                                       .state = state};
