/* The two implementations of linux.h: the emulation, and native/. backend.c chooses between them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_BACKEND_H
#define SIM_SERVERS_LINUX_BACKEND_H

#include "sim/servers/linux/contacts.h"
#include "sim/servers/linux/control.h"
#include "sim/servers/linux/file_events.h"
#include "sim/servers/linux/inspect.h"

struct native_machine;
struct native_connection;

/* The first field of each backend's machine and connection. */
enum linux_backend { LINUX_EMULATED, LINUX_NATIVE };

#define LINUX_REST(...) __VA_ARGS__
/* NOLINTBEGIN(bugprone-macro-parentheses) */
#define FUNCTION(type, name, parameters, arguments)                                                          \
    type linux_emulated_##name(struct linux_kernel *kernel LINUX_REST parameters);                           \
    type linux_native_##name(struct native_machine *machine LINUX_REST parameters);
#define PROCEDURE(name, parameters, arguments) FUNCTION(void, name, parameters, arguments)
#define EMULATED_FUNCTION(type, name, parameters, arguments, result)                                         \
    type linux_emulated_##name(const struct linux_kernel *kernel LINUX_REST parameters);
#define EMULATED_PROCEDURE(name, parameters, arguments)                                                      \
    void linux_emulated_##name(struct linux_kernel *kernel LINUX_REST parameters);
/* NOLINTEND(bugprone-macro-parentheses) */
#include "sim/servers/linux/backend.def"

bool linux_emulated_kernel_is_listening(const struct linux_kernel *kernel, uint16_t port);
bool linux_native_kernel_is_listening(const struct native_machine *machine, uint16_t port);

void linux_emulated_connection_send(struct linux_connection *connection, struct base_bytes bytes);
void linux_emulated_connection_set_timeout(struct linux_connection *connection, uint64_t timeout_ns);
void linux_emulated_connection_close(struct linux_connection *connection);
void linux_native_connection_send(struct native_connection *connection, struct base_bytes bytes);
void linux_native_connection_set_timeout(struct native_connection *connection, uint64_t timeout_ns);
void linux_native_connection_close(struct native_connection *connection);

#endif
