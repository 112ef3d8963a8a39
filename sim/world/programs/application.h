/* Applications: a user's own programs, each on a machine with a host name, links, a clock and a disk.
 *
 * Their machines are numbered from SIM_MACHINES_MAX + 1, so that a number alone says "a1". The faults
 * of world.h that take a member also take an application, except timer stalls, slow stages and moves. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_PROGRAMS_APPLICATION_H
#define SIM_WORLD_PROGRAMS_APPLICATION_H

#include "sim/world/programs/exit_messages.h"
#include "sim/world/world.h"

struct base_arena;
struct sim_machine;
struct sim_service_host;
struct sim_process_host;

struct sim_app_file {
    const char *path;
    struct base_bytes bytes;
};

/* Everything is borrowed until the world is reset. Lists end with NULL. */
struct sim_app_options {
    const char *const *arguments;   /* The program first. */
    const char *const *environment; /* "NAME=value", or "NAME" to remove a preset variable. */
    const char *directory;          /* May be NULL. */
    const struct sim_app_file *files;
    uint32_t file_count;
    const char *const *keys;           /* The prefixes that it writes; NULL: any key. */
    const char *const *optional_calls; /* Unsupported requests that it copes without. */
    struct sim_exit_messages exits;
    sim_machine_number host; /* The member whose machine it shares, or 0. */
    bool may_exit;
    const void *service;      /* The target's own description, if it is a service of a Compose file. */
    uint64_t thread_delay_ns; /* 0: the cluster's. */
    uint32_t processors;      /* As many as its machine shows; 0: one. */
    bool is_test;             /* It prints what test runners do. */
    bool may_lack_tests;      /* Otherwise a run in which its runner reports no test is not judged. */
    bool has_ordered_events;  /* See struct linux_behaviour. */
};

enum sim_app_report_kind {
    SIM_APP_LINE,     /* A line of standard output or error. */
    SIM_APP_REQUIRED, /* An assertion that must be true was evaluated, and held. */
    SIM_APP_SOMETIMES /* A condition that some seed must make true was declared or evaluated. */
};

struct sim_app_report {
    enum sim_app_report_kind kind;
    sim_machine_number app;
    struct base_bytes text;
    bool is_true;
};

struct sim_app_view {
    const char *name;
    const char *exit; /* "" while it runs. */
    int status;       /* Of the last exit, as a shell reports it. */
    bool is_alive;
    bool is_paused;
    char address[16];
};

struct sim_http_response {
    const char *error; /* NULL if there is a response. */
    bool was_sent;     /* With an error: the server may have acted on the request. */
    int status;
    struct base_bytes headers; /* "name: value\n" each, with names in lower case. */
    struct base_bytes body;
};

struct sim_http_request {
    sim_machine_number machine; /* 0: the operator's. */
    const char *method;
    const char *url;
    struct base_bytes headers; /* "Name: value\r\n" each. */
    struct base_bytes body;
    uint64_t timeout_ns;
    void (*done)(void *context, const struct sim_http_response *response);
    void *context;
    sim_machine_number server; /* The host sets it to the machine that the URL names, if there is one. */
};

/* What a target with SIM_CAN_PROCESSES does for applications. Texts are refusals; NULL is none. */
struct sim_app_host {
    const char *(*check)(struct sim_world *world, const struct sim_app_options *options);
    void (*start)(struct sim_machine *machine);
    void (*signal)(struct sim_machine *machine, int signal);
    void (*kill)(struct sim_machine *machine);
    uint32_t (*address)(const struct sim_machine *machine);
    /* Where an application reaches this member. */
    void (*endpoint)(struct sim_world *world, sim_machine_number member, char out[64]);
    const char *(*request)(struct sim_world *world, struct sim_http_request *request);
    const struct sim_process_host *processes;
    const struct sim_service_host *services;
    /* With SIM_CAN_DISCOVERY: describes the discovery service, and returns the version of its protocol. */
    uint32_t (*discovery)(const struct sim_world *world, struct base_arena *arena,
                          struct sim_app_options *out);
    const struct sim_connection_log *(*connection_log)(const struct sim_machine *machine);
    uint64_t (*dormant_until)(const struct sim_machine *machine);
};

/* Creates the machine and starts the program. Returns NULL, or why it cannot. */
const char *sim_app_new(struct sim_world *world, const struct sim_app_options *options,
                        sim_machine_number *out);
uint32_t sim_app_count(const struct sim_world *world);
const struct sim_app_options *sim_app_options_of(const struct sim_world *world, sim_machine_number app);
/* Replaces the options of an application that is down, for all its later starts. */
const char *sim_app_configure(struct sim_world *world, sim_machine_number app,
                              const struct sim_app_options *options);
const char *sim_app_signal(struct sim_world *world, sim_machine_number app, int signal, const char *name);
/* It also takes a member. */
void sim_app_view(const struct sim_world *world, sim_machine_number app, struct sim_app_view *out);

/* `listen` gets each report in a step of its own, at the time it was made, so it may inject any fault. */
void sim_app_listen(struct sim_world *world,
                    void (*listen)(void *context, const struct sim_app_report *report), void *context);
/* Adds a member's output to the reports. Returns false if it was already among them. */
bool sim_app_hear_member(struct sim_world *world, sim_machine_number member);
/* For the target. The text is copied. */
void sim_app_tell(struct sim_world *world, const struct sim_app_report *report);
/* Puts a line that the scenario acts on into failure timelines, which omit other output. */
void sim_app_note(struct sim_world *world, sim_machine_number app, struct base_bytes line);

/* Ends all applications, and forgets the reports that are still queued. The discovery service keeps running, and so
 * does the proxy of an open watch, because the final checks read through it. That proxy resumes if it is paused. */
void sim_apps_end(struct sim_world *world);
void sim_apps_drop_reports(struct sim_world *world);

#endif
