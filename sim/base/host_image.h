/* A copy of the host's programs and libraries, as far as simulated machines have used them.
 *
 * One campaign saves it, and a replay on another host shows it to its machines in place of that host's own folders.
 * Machines are set up as without an image, so they see the same paths, inode numbers and environment, and a run keeps its
 * digest. A container's image could not give that, since it replaces the whole root.
 *
 * Files lie at their paths on the machines. Only mounts of the system and of the server's package take part: the image is
 * meant to be uploaded, and a user's own mount may hold secrets. The setting belongs to the process and its workers. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_HOST_IMAGE_H
#define SIM_BASE_HOST_IMAGE_H

#include "sim/base/host_uses.h"

#include <stdbool.h>

/* Creates the folder, or adds to an earlier image in it. Returns false with errno, ENOTEMPTY if it holds other files. */
bool sim_host_image_save_into(const char *folder);
/* Saves what a machine has learned of `path`, if an image is being saved. A file that was only looked up or listed
 * is hollow: it has its size but only zeros, and only its owner may read it. */
void sim_host_image_note(enum sim_host_use use, const char *path, const char *host_path);

/* Returns false, and changes nothing, unless the folder is such an image. */
bool sim_host_image_use(const char *folder);
/* The folder in use, or NULL. */
const char *sim_host_image_folder(void);
/* Whether images cover a mount at this path of a machine. */
bool sim_host_image_covers(const char *mount_path, const char *host_path);

#endif
