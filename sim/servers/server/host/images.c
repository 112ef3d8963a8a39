/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/host/images.h"

#include "sim/servers/linux/linux.h"
#include "sim/servers/server/host/cache.h"

#include <stdio.h>
#include <string.h>

struct image *server_image_open(const char *name, char error[SERVER_ERROR_MAX])
{
    char cache[SERVER_PATH_MAX];
    char cause[IMAGE_ERROR_MAX];
    struct image *image = image_open(name, server_cache_images(cache) ? cache : NULL, cause);
    if (!image) {
        (void)snprintf(error, SERVER_ERROR_MAX, "%.200s: %s", name, cause);
    }
    return image;
}

void server_image_mount(const struct image *image, struct linux_kernel *kernel)
{
    linux_kernel_use_image(kernel,
                           &(struct linux_image){.root = image->root,
                                                 .environment = (const char *const *)image->environment,
                                                 .directory = image->directory});
}

bool server_image_find(const struct image *image, const char *word, struct server_binary *binary)
{
    char found[IMAGE_PATH_MAX];
    bool is_found = strchr(word, '/') ? word[0] == '/' && image_find(image, word, found)
                                      : image_find_program(image, word, found);
    const char *inside = found + strlen(image->root);
    if (!is_found || strlen(inside) >= sizeof binary->path) {
        return false;
    }
    memcpy(binary->path, inside, strlen(inside) + 1);
    memcpy(binary->host_path, found, strlen(found) + 1);
    binary->is_in_image = true;
    return true;
}
