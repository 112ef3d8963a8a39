/* The snapshots that a file's `data` names. They are part of a campaign's identity, like its scripts. Results store only
 * their checksums, since the contents are large and private. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_SNAPSHOTS_H
#define SIM_SCRIPT_SNAPSHOTS_H

#include "sim/script/script.h"

struct script_snapshot {
    const char *path;
    char checksum[65]; /* The SHA-256 that the file ends with, in hexadecimal. */
};

/* Call it while the file is being opened. A path is added only once. */
void script_snapshot_add(struct script_file *file, const char *path, struct base_bytes checksum);
/* Returns NULL after the last one. */
const struct script_snapshot *script_snapshot_of(const struct script_file *file, uint32_t place);

#endif
