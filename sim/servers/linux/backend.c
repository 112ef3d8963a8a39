/* Passes each call on a machine or a connection to the backend that created it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/backend.h"

static bool is_native(const void *object)
{
    return object && *(const enum linux_backend *)object == LINUX_NATIVE;
}

/* NOLINTBEGIN(bugprone-macro-parentheses) */
#define FUNCTION(type, name, parameters, arguments)                                                          \
    type linux_##name(struct linux_kernel *kernel LINUX_REST parameters)                                     \
    {                                                                                                        \
        if (is_native(kernel)) {                                                                             \
            return linux_native_##name((struct native_machine *)kernel LINUX_REST arguments);                \
        }                                                                                                    \
        return linux_emulated_##name(kernel LINUX_REST arguments);                                           \
    }
#define PROCEDURE(name, parameters, arguments)                                                               \
    void linux_##name(struct linux_kernel *kernel LINUX_REST parameters)                                     \
    {                                                                                                        \
        if (is_native(kernel)) {                                                                             \
            linux_native_##name((struct native_machine *)kernel LINUX_REST arguments);                       \
        } else {                                                                                             \
            linux_emulated_##name(kernel LINUX_REST arguments);                                              \
        }                                                                                                    \
    }
#define EMULATED_FUNCTION(type, name, parameters, arguments, result)                                         \
    type linux_##name(const struct linux_kernel *kernel LINUX_REST parameters)                               \
    {                                                                                                        \
        return is_native(kernel) ? (result) : linux_emulated_##name(kernel LINUX_REST arguments);            \
    }
#define EMULATED_PROCEDURE(name, parameters, arguments)                                                      \
    void linux_##name(struct linux_kernel *kernel LINUX_REST parameters)                                     \
    {                                                                                                        \
        if (!is_native(kernel)) {                                                                            \
            linux_emulated_##name(kernel LINUX_REST arguments);                                              \
        }                                                                                                    \
    }
/* NOLINTEND(bugprone-macro-parentheses) */
#include "sim/servers/linux/backend.def"

bool linux_kernel_is_listening(const struct linux_kernel *kernel, uint16_t port)
{
    if (is_native(kernel)) {
        return linux_native_kernel_is_listening((const struct native_machine *)kernel, port);
    }
    return linux_emulated_kernel_is_listening(kernel, port);
}

void linux_connection_send(struct linux_connection *connection, struct base_bytes bytes)
{
    if (is_native(connection)) {
        linux_native_connection_send((struct native_connection *)connection, bytes);
    } else {
        linux_emulated_connection_send(connection, bytes);
    }
}

void linux_connection_set_timeout(struct linux_connection *connection, uint64_t timeout_ns)
{
    if (is_native(connection)) {
        linux_native_connection_set_timeout((struct native_connection *)connection, timeout_ns);
    } else {
        linux_emulated_connection_set_timeout(connection, timeout_ns);
    }
}

void linux_connection_close(struct linux_connection *connection)
{
    if (is_native(connection)) {
        linux_native_connection_close((struct native_connection *)connection);
    } else {
        linux_emulated_connection_close(connection);
    }
}
