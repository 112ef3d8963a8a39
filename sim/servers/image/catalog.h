/* Finds images by name among saved ones, with all that a container takes from them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_IMAGE_CATALOG_H
#define SIM_SERVERS_IMAGE_CATALOG_H

#include "sim/servers/image/image.h"

#include <jansson.h>

struct image_details {
    struct image *image;
    json_t *settings; /* The "config" of its configuration: Entrypoint, User and so on. May be NULL. */
    json_t *owners;   /* [user, group, mode] by absolute path, unless unpacking gives the same. */
};

/* Adds the images of an archive, a layout or a folder of those to the object `catalog`. Digests cost another pass over
 * each archive. */
bool image_catalog_add(json_t *catalog, const char *path, bool with_digests, char error[IMAGE_ERROR_MAX]);
/* `name` is as in a Compose file. Returns NULL if the catalog has no such image. */
const json_t *image_catalog_find(const json_t *catalog, const char *name);
/* For a name with a digest that the catalog does not have: the only image that it can mean, or NULL. That is one which
 * was saved without a name, if `may_be_nameless`, or else one of the same repository if the name has no tag. */
const json_t *image_catalog_guess(const json_t *catalog, const char *name, bool may_be_nameless);
/* Does the name have a digest that no image of the catalog is known to have? */
bool image_catalog_lacks_digest(const json_t *catalog, const char *name);
/* `details` is zeroed; release it after a failure too. */
bool image_details_open(struct image_details *details, const json_t *entry, const char *cache,
                        char error[IMAGE_ERROR_MAX]);
void image_details_release(struct image_details *details);

#endif
