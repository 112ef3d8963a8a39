/* A container image as a folder of the host. It is read from a Docker archive or an OCI layout and
 * unpacked once into a cache, or it is such a folder already. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_IMAGE_IMAGE_H
#define SIM_SERVERS_IMAGE_IMAGE_H

#include <stdbool.h>

#define IMAGE_DEFAULT_PATH "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

enum { IMAGE_PATH_MAX = 4096, IMAGE_ERROR_MAX = 768, IMAGE_DIGEST_SIZE = 65 };

struct image {
    char root[IMAGE_PATH_MAX]; /* Absolute, without links. */
    /* SHA-256 of the layers' digests and of the settings below, so every format of one image has the
     * same. "" for a root folder. */
    char digest[IMAGE_DIGEST_SIZE];
    char **environment; /* "NAME=VALUE", ended by NULL. */
    char *directory;    /* The working directory, or NULL. */
};

/* `name` is PATH or PATH:TAG. `cache` is a folder, which need not exist, or NULL if the user has none.
 * Returns NULL with the cause in `error`. */
struct image *image_open(const char *name, const char *cache, char error[IMAGE_ERROR_MAX]);
void image_free(struct image *image);

/* The value of one of its variables, or NULL. */
const char *image_variable(const struct image *image, const char *name);
/* Follows links as a program inside the image would. `out` becomes the host path, which is `root` and
 * then the path inside. Returns false if nothing is there. */
bool image_find(const struct image *image, const char *path, char out[IMAGE_PATH_MAX]);
/* Searches the image's PATH, then the usual folders, for an executable file. */
bool image_find_program(const struct image *image, const char *name, char out[IMAGE_PATH_MAX]);

#endif
