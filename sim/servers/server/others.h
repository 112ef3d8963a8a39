/* Other clients: the tools, applications and HTTP requests of a scenario. The kernels show what each of them does
 * to a member. One that reaches no member and changes none of its files weakens no checker. If the driver can
 * decode a connection, its requests are checked. Only what is left gets an allowance, with the evidence. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_OTHERS_H
#define SIM_SERVERS_SERVER_OTHERS_H

#include "sim/servers/server/state.h"

struct server_other {
    struct server_other *next;
    struct server_node *node;
    int pid; /* Of its first process. 0 for an HTTP request, and once the machine's processes are gone. */
    char program[48];
    char name[64];                /* For messages: "a1", "etcdctl". */
    bool has_keys;                /* The scenario has declared that it writes only under */
    struct server_arguments keys; /* these prefixes. */
    bool keeps_data;     /* It must leave the store's contents alone if it rewrites a member's files. */
    bool is_servers_own; /* A member's connection to itself, which forwards other clients' requests. */
    bool is_running;
    bool is_unobserved; /* The checkers allow for anything while it runs. */
};

/* What a member receives from another client on one TCP connection, and what it replies. */
struct server_flow {
    uint64_t connection;
    struct server_other *other;
    bool is_initiator; /* The other client is; otherwise the member has connected to it. */
    bool has_arrived;
    bool is_for_other; /* Its receiver on the member's machine is another program of the scenario. */
    void *driver_state;
};

/* A program that the scenario starts, which may have children. The result lives as long as the run. */
struct server_other *server_other_program(struct server_node *node, int pid, const char *program);
/* A client without a process. It owns what the machine sends while it is `node->sender`. */
struct server_other *server_other_new(struct server_node *node, const char *name);
/* `event` is the first that the other client has sent on the connection. */
void server_other_add_connection(struct server_other *other, const struct linux_tap *event);
/* It sends nothing more, except what is in flight. Accepts NULL. */
void server_other_end(struct server_other *other);
/* Makes the checkers allow for whatever it can have done. `deed` completes a sentence that starts with its name. */
void server_other_unobserved(struct server_other *other, const char *deed);

/* The machine's processes are gone, and their pids may be used again. */
void server_others_forget_processes(struct server_node *node);
void server_others_forget_process(struct server_node *node, int pid);
void server_others_tap(struct server_node *node, const struct linux_tap *event);
/* The scenario's program that listens on this port of the member's machine, or NULL. */
const struct server_other *server_other_listening(const struct server_node *node, uint16_t port);
/* Tells the checkers of a packet for `to`, so that they know who took part in a final read. */
void server_others_packet(const struct server_node *from, uint32_t to);
/* At the end of a run: before the machines are freed, and after that. */
void server_others_end_flows(struct sim_world *world);
void server_others_free(struct sim_world *world);

#endif
