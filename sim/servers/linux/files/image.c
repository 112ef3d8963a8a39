/* A container image as the root of a machine. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

enum { ACCOUNTS_BYTES_MAX = 1 << 20 };

/* Does a line of passwd or group have the id of programs as its third field? */
static bool has_our_id(const char *text)
{
    for (const char *line = text; *line != '\0'; line += strcspn(line, "\n"), line += *line == '\n') {
        const char *field = line;
        for (int i = 0; i < 2 && field[strcspn(field, ":\n")] == ':'; i++) {
            field += strcspn(field, ":") + 1;
        }
        if (strtol(field, NULL, 10) == LINUX_USER_ID) {
            return true;
        }
    }
    return false;
}

/* Shows the image's file instead of the machine's. Many programs fail if their user has no name. */
static void adopt_accounts(struct linux_kernel *kernel, const char *path, const char *own_line)
{
    struct linux_node node;
    (void)linux_kernel_remove_tree(kernel, path);
    char *text = sim_allocate(ACCOUNTS_BYTES_MAX + strlen(own_line) + 2);
    if (linux_resolve(kernel, NULL, "/", path, LINUX_FOLLOW, &node) == 0 && S_ISREG(node.mode)) {
        (void)linux_node_read(&node, 0, text, ACCOUNTS_BYTES_MAX);
    }
    size_t size = strlen(text);
    if (!has_our_id(text)) {
        (void)sprintf(text + size, "%s%s", size > 0 && text[size - 1] != '\n' ? "\n" : "", own_line);
        (void)linux_files_install(kernel, path, S_IFREG | 0644, base_bytes_of(text));
    }
    free(text);
}

void linux_kernel_use_image(struct linux_kernel *kernel, const struct linux_image *image)
{
    static const char *const mount_points[] = {"/usr", "/opt"};
    struct linux_files *files = linux_files_of(kernel);
    assert(!kernel->processes);
    linux_mounts_free(files);
    /* Folders made for the earlier mounts would hide the image's links. */
    for (size_t i = 0; i < sizeof mount_points / sizeof mount_points[0]; i++) {
        (void)linux_kernel_remove_tree(kernel, mount_points[i]);
    }
    files->image = *image;
    linux_kernel_mount(kernel, "/", image->root, true);
    files->mounts->is_image = true;
    struct linux_node node;
    (void)linux_kernel_remove_tree(kernel, "/var/run");
    if (linux_resolve(kernel, NULL, "/", "/var/run", 0, &node) < 0) {
        (void)linux_files_install(kernel, "/var/run", S_IFLNK | 0777, base_bytes_of("/run"));
    }
    adopt_accounts(kernel, "/etc/passwd", "server:x:1000:1000::/tmp:/bin/sh\n");
    adopt_accounts(kernel, "/etc/group", "server:x:1000:\n");
}
