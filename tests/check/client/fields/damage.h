/* The ways to damage one field of one reply. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef TESTS_CLIENTS_FIELDS_DAMAGE_H
#define TESTS_CLIENTS_FIELDS_DAMAGE_H

#include "core/wire/wire.h"

struct damage {
    uint32_t skipped;   /* How many ways precede the one to apply. */
    const char *method; /* These three are set once it is applied. */
    const char *field;
    const char *how;
};

/* `reply` is a flat copy, and `request` is NULL for a watch's events. Returns false if the reply has too few ways. */
bool damage_apply(struct damage *damage, const struct wire_request *request, struct wire_message *reply);

#endif
