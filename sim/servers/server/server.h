/* Unmodified server binaries as a target. server.c states the rules of its design. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_SERVER_H
#define SIM_SERVERS_SERVER_SERVER_H

#include "sim/world/target/target.h"

struct json_t;
struct server_inputs;
struct server_products;

/* As a name: no members, only applications. */
#define SERVER_NONE "none"

enum { SERVER_BINARIES_MAX = 8, SERVER_ERROR_MAX = 1024 };

/* Strings are borrowed for the life of the target. */
/* The text of the limit (check_limit) that a driver's put or get without any I/O leaves. */
#define SERVER_OFFLINE_OPERATION "the driver's put or get succeeded without network traffic or a program"

struct server_options {
    const char *name;            /* "etcd", "etcd@VERSION", or the path of a driver. */
    const char *const *binaries; /* "PATH" or "NAME=PATH". */
    uint32_t binary_count;
    const char *arguments;       /* Appended to every member's command line; may be NULL. */
    const char *config;          /* The file of --server-config, or NULL. */
    const char *const *programs; /* For applications: "NAME", "PATH" or "NAME=PATH". */
    uint32_t program_count;
    const char *const *mounts; /* For applications: "/PATH=FOLDER". */
    uint32_t mount_count;
    const char *app_image; /* Replaces `image` for applications; may be NULL. */
    const char *image;     /* What machines see instead of the host's files; may be NULL. */
    const char *compose;   /* A Compose file, or NULL. Its lists end with NULL. */
    const char *const *images;
    const char *const *allowed_binds;
    struct json_t *variables; /* See compose_options. */
    struct json_t *refusals;  /* Likewise. */
    const char *login;        /* These two are the options of those names, or NULL. */
    const char *cluster_domain;
    const char *faultline;         /* Identifies this build; may be NULL. */
    const char *const *workspaces; /* For applications; they then get `variables` too. */
    uint32_t workspace_count;
    bool
        repeats_first_boot; /* Each run is the first boot of a driver, even if that makes the driver unusable. */
    const char *quorums;    /* A valid declaration that replaces the driver's, or NULL. */
    /* With repeats_first_boot: the same server, whose first boot need not run again; or NULL. It must outlive the runs. */
    const struct sim_target *booted;
};

/* Returns NULL with a cause and a remedy in `error`. Release with sim_target_close. */
struct sim_target *server_open(const struct server_products *products, const struct server_options *options,
                               char error[SERVER_ERROR_MAX]);
/* A short form of sim_target.identity, one word in a shell: "3.5.16+1f2e3d4c5b6a". */
const char *server_build(const struct sim_target *target);
/* What the last run took from its host. */
const struct server_inputs *server_inputs_of(const struct sim_target *target);
/* Whether a service of the Compose file, which it must have, has a test template. */
bool server_has_test_commands(const struct sim_target *target);
/* The host CPU time that server processes have used in all finished runs. */
uint64_t server_cpu_ns(const struct sim_target *target);

enum server_attempt_outcome {
    SERVER_ATTEMPT_SUCCEEDED,
    SERVER_ATTEMPT_FOUND_VALUE,
    SERVER_ATTEMPT_UNSENT,
    SERVER_ATTEMPT_UNANSWERED,
    SERVER_ATTEMPT_REDIRECTED,
    SERVER_ATTEMPT_FAILED
};

/* One call of a driver's operation on one member. The texts are printable. */
struct server_attempt {
    enum server_attempt_outcome outcome;
    uint64_t ended_ns;
    const char *request;
    const char *reply;
};

/* What becomes of a driver's `replies`. An id names a declaration, and a text is for people. */
enum server_reply_event {
    SERVER_REPLY_UNMATCHED, /* The declaration has matched nothing before this run. */
    SERVER_REPLY_MATCHED,
    SERVER_REPLY_AMBIGUOUS,
    SERVER_REPLY_UNREAD /* The run's failure depends on a reply whose meaning is not known. */
};

/* For `faultline server` and `faultline test`. They do not change a run, and each may be NULL. */
struct symbols_lock_site;

struct server_observer {
    void *context;
    void (*log)(void *context, const char *machine, const char *line);
    void (*unsupported)(void *context, const char *request);
    /* `digest` covers the machine's system calls up to this one. */
    void (*call)(void *context, const char *machine, uint64_t time_ns, const char *name, uint64_t digest);
    void (*begin)(void *context, uint64_t seed); /* Also if a run starts again. */
    void (*wrote)(void *context, int stream, struct base_bytes bytes);
    /* At least once for each site that a hold in all processes has reached. `hold_ns` is 0 if it is only announced. */
    void (*held)(void *context, const char *name, const struct symbols_lock_site *site, uint64_t hold_ns,
                 bool is_paced);
    void (*attempted)(void *context, const struct server_attempt *attempt);
    void (*replied)(void *context, enum server_reply_event event, const char *id, const char *text);
};

/* The observer is borrowed. */
void server_observe(const struct sim_target *target, const struct server_observer *observer);
/* The host path of a program that runs may start; NULL after the last. */
const char *server_program(const struct sim_target *target, uint32_t slot);

#endif
