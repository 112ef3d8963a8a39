/* What the server target needs to know about one product. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_DRIVER_H
#define SIM_SERVERS_SERVER_DRIVER_H

#include "sim/servers/linux/linux.h"
#include "sim/servers/server/machine/arguments.h"
#include "sim/world/programs/exit_messages.h"
#include "sim/world/target/target.h"

struct base_arena;
struct linux_file_event;
struct server;
struct server_binary;
struct server_exit_words;
struct server_flow;
struct server_node;
struct server_settings;
struct sim_app_options;

/* One client connection. A driver's own session type starts with this. */
struct server_session {
    struct server_node *node; /* The client's. */
    struct linux_kernel *kernel;
    uint32_t address;
    uint16_t port;       /* 0: the server's own. */
    uint64_t timeout_ns; /* Of each request. */
    void *context;
    /* Takes what a member sends to a client, from WIRE_WELCOME on. NULL means that the connection
     * is lost: nothing follows, and the owner closes the session later. Must not call the session. */
    void (*deliver)(void *context, const struct wire_message *message);
};

/* A process to start: a binary, or NULL, and its arguments from argv[0] on. */
struct server_command {
    const struct server_binary *binary;
    struct server_arguments arguments;
    struct server_arguments environment;
    const char *directory;    /* Borrowed; NULL means "/". */
    bool has_sdk_environment; /* Or the scenario has removed those variables. */
};

/* `output`, `traffic`, `random`, `replied`, `refresh`, `pause` and those from `conclude` on may be NULL. */
struct server_piece;

struct server_driver {
    const char *name;
    const char *program;        /* The server binary's file name. */
    const char *const *tools;   /* Other programs that a scenario may run; NULL-terminated. */
    const char *data_directory; /* NULL: the whole disk holds the member's files. */
    const char *snapshot_directory;
    uint64_t capabilities;
    uint32_t observations; /* For check_options. */
    uint64_t guarantees;
    bool syncs_writes; /* Guarantees that make the notes of syncs/syncs.h violations. */
    bool syncs_renames;
    bool uses_grpc; /* With its clients. */
    struct sim_exit_messages exits;
    const char *exits_place;           /* "FILE:LINE" in a user's driver; else NULL. */
    enum sim_final_state client_final; /* Of its client programs. */
    size_t member_size;                /* Of the zeroed state in server_node.driver_state. */

    /* Fills in the version, and whatever else the driver needs to know about a binary. */
    void (*inspect)(struct server_binary *binary);
    /* Builds a member's command line, or halts the run. `before` runs to completion first. */
    void (*command)(struct server_node *node, struct server_command *before, struct server_command *server);
    /* A driver with `command` needs these two, which run before the server starts. The second may move flags into a file. */
    void (*prepare)(struct server_node *node, const struct server_command *command);
    void (*write_config)(const struct server_node *node, struct server_command *command);
    /* Replaces `command` and `started`: the driver calls server_launch, now or later. */
    void (*start)(struct server_node *node);
    /* Completes the environment of a tool that a scenario runs. */
    void (*tool)(struct server_node *node, struct server_command *command);

    /* These three may be NULL; see others.h. Whether such a tool must keep the contents of a store that it rewrites. */
    bool (*keeps_data)(const struct server_command *command);
    /* Takes the bytes that a member exchanges with another client, and passes the requests to the checkers. */
    void (*observe)(struct server_node *node, struct server_flow *flow, const struct linux_tap *event);
    void (*forget_flow)(struct server_flow *flow);

    void (*started)(struct server_node *node);
    void (*output)(struct server_node *node, const char *line);
    void (*line)(struct server_node *node,
                 const char *line); /* For a driver that leaves exits to the table. */
    void (*traffic)(struct server_node *node, const struct linux_tap *tap);
    void (*random)(struct server_node *node, struct base_bytes bytes); /* A member's program drew them. */
    /* A client has received this reply from the member. */
    void (*replied)(struct server_node *node, const struct wire_response *response);
    /* The member's status may have changed. */
    void (*refresh)(struct server_node *node);
    /* Returns the class of an exit, never MEMBER_END_STOPPED. Sets `out` if it knows the cause or the fatal message. */
    enum member_end (*explain_exit)(struct server_node *node, struct server_exit_words *out);
    void (*ended)(struct server_node *node);   /* The process is about to be killed, or has exited. */
    void (*release)(struct server_node *node); /* The kernel is about to be freed. */

    struct server_session *(*open)(const struct server_session *settings);
    void (*send)(struct server_session *session, const struct wire_message *message);
    /* While paused, the session reads nothing, so flow control stops the server's writes. */
    void (*pause)(struct server_session *session, bool is_paused);
    void (*close)(struct server_session *session);

    enum base_status (*read_backup)(struct base_bytes file, struct member_backup_info *out);
    /* These two may be NULL. A scenario's program has printed the line. */
    void (*tool_output)(struct server_node *node, struct base_bytes line);
    /* If this start is the first on a backup that such a program restored, returns its revision. Otherwise 0. */
    int64_t (*take_restored)(struct server_node *node, const struct server_command *command);

    void (*conclude)(struct sim_world *world);
    /* What the server does to a file. server_syncs_is_dirty still answers for the time before. */
    void (*file)(struct server_node *node, const struct linux_file_event *event);
    /* Limits `syncs_renames` to some names on a disk. */
    bool (*is_data_file)(const char *name);
    /* Where client libraries reach a member; without it, its host name. */
    void (*endpoint)(struct sim_world *world, uint32_t member, char out[64]);
    /* Needed with SIM_CAN_DISCOVERY; see struct sim_app_host. */
    uint32_t (*discovery)(const struct sim_world *world, struct base_arena *arena,
                          struct sim_app_options *out);
    void (*end_run)(struct sim_world *world); /* After every machine has been freed. */
    void (*free)(struct server *server);
    /* Do these arguments make a member continue from its data as a cluster of its own? */
    bool (*forces_new_cluster)(const char *arguments);
    /* A server_recogniser of members/members.h, if it can run during a run and without a context. */
    bool (*recognise)(void *context, struct server_node *node, const struct linux_execution *execution,
                      struct server_settings *out);
    /* Completes the target by a first boot, as the last step of opening it. `error` has SERVER_ERROR_MAX bytes. */
    bool (*learn)(struct server *server, char *error);
    bool has_secrets; /* Its members may get values from the environment, so their output is filtered. */
    /* For a server that exchanges messages on its standard streams. The first takes a line of its standard output, which
     * is then no part of the log. The second returns false for a packet that is meant for the kernel. */
    void (*take_message)(struct server_node *node, struct base_bytes line);
    bool (*take_packet)(struct server_node *node, struct base_bytes packet);
    /* These three may be NULL. Takes what members send each other. Returns whether it reads their messages, and then names
     * the piece in `label`, which is NULL or has SIM_LABEL_BYTES. */
    bool (*peer_traffic)(struct sim_world *world, const struct server_piece *piece, char *label);
    void (*client_traffic)(struct sim_world *world, uint32_t member,
                           uint32_t client); /* The member sends bytes. */
    void (*defer)(struct sim_world *world);  /* The last moment to defer a finding. */
};

/* What the target needs to know about all products, whichever driver it has. `error` has SERVER_ERROR_MAX bytes. */
struct server_products {
    /* Sets the driver, the binaries and the name. The target frees the driver after a failure too. */
    bool (*open)(struct server *server, char *error);
    /* Applies or refuses --server-config, once all programs are known. */
    bool (*configure)(struct server *server, char *error);
    /* Does the word name a release that `faultline server --get` fetches? */
    bool (*is_release)(const char *word);
    /* Finds the binary of such a release, or explains how to get it. `path` has SERVER_PATH_MAX bytes. */
    bool (*find_release)(const char *release, char *path, char *error);
    /* The name of the shipped driver for this program, or NULL. */
    const char *(*driver_for)(struct server_node *node, const struct linux_execution *execution);
    /* The variable from which the product's usual image takes a password, or NULL. */
    const char *(*password_variable)(const char *product);
};

#endif
