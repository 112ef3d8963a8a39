/* What the error field of a recorded call says. Many clients fill it after a success too. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_ERROR_FIELD_H
#define SIM_CHECK_HISTORIES_ERROR_FIELD_H

#include "sim/check/histories/datum.h"

enum check_error_meaning {
    CHECK_ERROR_NONE,
    CHECK_ERROR_FAILURE,
    CHECK_ERROR_UNCLEAR, /* It may be this client's word for either. */
};

/* `datum` may be NULL. */
enum check_error_meaning check_error_field_meaning(const struct check_datum *datum);

#endif
