/* A folder of plain files as a .tar.gz, for bundles. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_IMAGE_FOLDER_ARCHIVE_H
#define SIM_SERVERS_IMAGE_FOLDER_ARCHIVE_H

#include <stdbool.h>

/* The archive's top folder is `name`. The same contents give the same bytes. */
bool image_folder_pack(const char *folder, const char *name, const char *file);
/* Extracts without the top folder, and refuses an entry that would leave `folder`, which must be a real path. */
bool image_folder_unpack(const char *file, const char *folder);

#endif
