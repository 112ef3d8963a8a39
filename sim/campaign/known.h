/* Reads the file of accepted findings that --known names. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_KNOWN_H
#define SIM_CAMPAIGN_KNOWN_H

#include "sim/check/signature.h"

/* On failure, writes the file, line and cause to `error` and leaves `out` empty. */
bool campaign_known_read(const char *path, struct check_known *out, char *error, size_t size);
void campaign_known_release(struct check_known *known);

#endif
