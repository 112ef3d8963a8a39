/* Finds images by name among saved ones, with all that a container takes from them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_IMAGE_CATALOG_H
#define SIM_IMAGE_CATALOG_H

#include "sim/image/image.h"

#include <jansson.h>

struct image_details {
    struct image *image;
    json_t *settings; /* The "config" of its configuration: Entrypoint, User and so on. May be NULL. */
    json_t *owners;   /* [user, group, mode] by absolute path, unless unpacking gives the same. */
};

/* Adds the images of an archive, a layout or a folder of those to the object `catalog`. */
bool image_catalog_add(json_t *catalog, const char *path, char error[IMAGE_ERROR_MAX]);
/* `name` is as in a Compose file. Returns NULL if the catalog has no such image. */
const json_t *image_catalog_find(const json_t *catalog, const char *name);
/* `details` is zeroed; release it after a failure too. */
bool image_details_open(struct image_details *details, const json_t *entry, const char *cache,
                        char error[IMAGE_ERROR_MAX]);
void image_details_release(struct image_details *details);

#endif
