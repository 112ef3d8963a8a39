/* Finds the user and password of Faultline's clients. The first of these that exists counts:
 *
 *     --login [USER:]SOURCE    a variable or file of a member's container, or SECRET/KEY
 *     x-faultline.client       password or password_file
 *     the variable that the server's usual images read, or the file that it names with the suffix _FILE
 *
 * The option names the password's place, so that replay lines and results files need not hold the password. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/members/members.h"

#include "sim/base/environment.h"
#include "sim/servers/deployment/kubernetes/kubernetes.h"
#include "sim/servers/server/containers/inside.h"

#include <stdio.h>

static const char *declared(const struct server_members *members, const char *field)
{
    const char *value = NULL;
    for (uint32_t i = 0; !value && i < members->count; i++) {
        value = deployment_value(members->found[i].service->spec->client, field);
    }
    return value;
}

/* With the image's. An empty one counts as missing. */
static const char *variable_of(const struct server_service *container, const char *name)
{
    size_t size = strlen(name);
    for (uint32_t i = 0; i < container->environment.count; i++) {
        const char *setting = container->environment.items[i];
        if (strncmp(setting, name, size) == 0 && setting[size] == '=' && setting[size + 1] != '\0') {
            return setting + size + 1;
        }
    }
    return NULL;
}

/* Takes its first line. */
static bool read_file(const struct server_service *container, const char *path, char out[SERVER_PASSWORD_MAX])
{
    char host_path[SERVER_PATH_MAX];
    FILE *file = service_find_file(container, path, host_path) ? fopen(host_path, "re") : NULL;
    if (!file || !fgets(out, SERVER_PASSWORD_MAX, file)) {
        out[0] = '\0';
    }
    if (file) {
        (void)fclose(file);
    }

    for (uint32_t i = 0; i < container->spec->file_count; i++) {
        if (strcmp(container->spec->files[i].target, path) == 0) {
            (void)snprintf(out, SERVER_PASSWORD_MAX, "%s", container->spec->files[i].bytes);
        }
    }
    out[strcspn(out, "\n")] = '\0';
    return out[0] != '\0';
}

static bool read_source(const struct server_service *container, const char *source,
                        char out[SERVER_PASSWORD_MAX])
{
    if (source[0] == '/') {
        return read_file(container, source, out);
    }

    char with_suffix[SERVER_PASSWORD_MAX];
    const char *suffix = strrchr(source, '_');
    (void)snprintf(with_suffix, sizeof with_suffix, "%s%s", source,
                   suffix && strcmp(suffix, "_FILE") == 0 ? "" : "_FILE");
    const char *path = variable_of(container, with_suffix);
    if (path) {
        return read_file(container, path, out);
    }

    const char *value = variable_of(container, source);
    (void)snprintf(out, SERVER_PASSWORD_MAX, "%s", value ? value : "");
    return value != NULL;
}

static bool take_password(struct server_members *members, const char *source)
{
    uint32_t slot = 0;
    while (slot < members->count && !read_source(members->found[slot].service, source, members->password)) {
        slot++;
    }
    return slot < members->count;
}

bool server_members_find_login(const struct server *server, char error[SERVER_ERROR_MAX])
{
    struct server_members *members = server->members;
    const struct server_service *first = members->found[0].service;
    const char *option = server->options.login;
    const char *source = option ? kubernetes_login_source(option) : declared(members, "password_file");
    if (option && source != option) {
        (void)snprintf(members->user, sizeof members->user, "%.*s", (int)(source - option - 1), option);
    }

    bool is_read = option && first->pod && kubernetes_is_secret_key(source); /* The reader has declared it. */
    if (source && !is_read && !take_password(members, source)) {
        /* The source is not repeated, since it may be the password itself. */
        return service_fail(
            server->project, first, &first->spec->place, error,
            "%s: no member has such a variable or file; expected the place of the password, not its text",
            option ? "--login" : "x-faultline.client.password_file");
    }
    const char *usual = server->products->password_variable(server->driver->name);
    if (usual && !source && !declared(members, "password") && !declared(members, "cert")) {
        (void)take_password(members, usual);
    }

    const char *password = server_credential(server, "password");
    if (password) {
        sim_environment_add("client.password", base_bytes_of(password));
    }
    return true;
}

const char *server_credential(const struct server *server, const char *field)
{
    const struct server_members *members = server->members;
    if (!members) {
        return NULL;
    }
    if (strcmp(field, "user") == 0 && members->user[0] != '\0') {
        return members->user;
    }
    if (strcmp(field, "password") == 0 && members->password[0] != '\0') {
        return members->password;
    }
    return declared(members, field);
}
