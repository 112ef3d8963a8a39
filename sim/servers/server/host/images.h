/* Container images for simulated machines, whether they run members, tools or applications. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_HOST_IMAGES_H
#define SIM_SERVERS_SERVER_HOST_IMAGES_H

#include "sim/servers/image/image.h"
#include "sim/servers/server/host/binaries.h"

/* Unpacks it into the user's cache if necessary. The error starts with `name`. Release with image_free. */
struct image *server_image_open(const char *name, char error[SERVER_ERROR_MAX]);
/* The image replaces everything that the kernel has mounted, and must outlive it. */
void server_image_mount(const struct image *image, struct linux_kernel *kernel);
/* Finds a program by its name or absolute path, and sets the binary's paths. */
bool server_image_find(const struct image *image, const char *word, struct server_binary *binary);

#endif
