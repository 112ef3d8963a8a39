/* Makes the services that run the driver's server the members of the cluster.
 *
 *     once per command    survey.c boots the Compose file, and sees which services execute the server
 *                         attach.c takes the server's binary and the cluster's options from them
 *     in each run         container.c starts a member as its container, and follows what that executes
 *     after a finding     causes.c says what the run has shown about the Compose file
 *
 * Entry scripts compute flags and write configuration files, so a driver reads the settings at execve. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_MEMBERS_MEMBERS_H
#define SIM_SERVERS_SERVER_MEMBERS_MEMBERS_H

#include "sim/servers/server/state.h"

struct deployment_place;
struct server_service;

enum { SERVER_STORES_MAX = 2, SERVER_FOLDER_MAX = 512, SERVER_PASSWORD_MAX = 1024 };

/* What must happen in a run before a setting can explain a finding. */
enum server_trigger {
    SERVER_AFTER_START,
    SERVER_AFTER_RESTART,
    SERVER_AFTER_POWER_LOSS,
    SERVER_AFTER_SPLIT, /* Members have reported different cluster ids. */
    SERVER_TRIGGER_COUNT
};

struct server_hazard {
    char text[216];  /* Empty if there is none. */
    const char *key; /* Of the service, for the line. Static; NULL stands for the service itself. */
    const struct deployment_place *object; /* NULL, or the object of a manifest that has the key instead. */
    char
        setting[64]; /* A flag without its dashes, or a variable. Its own line counts, if the file has one. */
};

/* A folder that the server must find again after a restart. */
struct server_store {
    char folder[SERVER_FOLDER_MAX]; /* Absolute; empty if unused. */
    char part[64];                  /* The subfolder that has files once the server has served, or "". */
};

/* What one server process starts with. */
struct server_settings {
    struct sim_cluster_options options;
    uint16_t client_port;
    uint16_t peer_port;
    uint16_t metrics_port;
    char client_urls[1024];       /* Those that it advertises, with commas between them; */
    char client_urls_setting[64]; /* and where, as in server_hazard. */
    bool has_client_tls;
    bool has_peer_tls;
    bool compacts_itself;
    bool has_default_pre_vote; /* Which depends on the version. */
    bool must_listen; /* Its command says too little, so only listening on client_port makes it a member. */
    struct server_store stores[SERVER_STORES_MAX];
    struct server_hazard hazards[SERVER_TRIGGER_COUNT];
    char for_driver[1024]; /* JSON that a Lua driver gets back as m.settings. */
};

/* A service that has executed the server during the survey. */
struct server_found {
    const struct server_service *service;
    struct server_settings settings;
    char program[256];
    char host_path[SERVER_PATH_MAX];
};

/* In struct server. */
struct server_members {
    struct server_found found[SERVER_PROCESSES_MAX]; /* From m1 on, in the file's order. */
    uint32_t count;
    struct sim_cluster_options options; /* For sim_target.deployment. */
    uint64_t election_ns;               /* The shortest that a member has. */
    char
        user[SERVER_PASSWORD_MAX]; /* Unless they are empty, these two replace those of x-faultline.client. */
    char password[SERVER_PASSWORD_MAX];
};

enum server_loss { SERVER_LOSS_NONE, SERVER_LOSS_WHILE_DOWN, SERVER_LOSS_BY_SCRIPT, SERVER_LOSS_BY_MOVE };

/* In the server_node of a member that is a service. */
struct server_container {
    struct server_settings settings; /* Of its latest server process. */
    bool has_executed;               /* The server, in this incarnation. */
    bool has_seen[SERVER_TRIGGER_COUNT];
    enum server_loss loss; /* The first. */
    struct server_store lost;
    uint64_t grace_timer;
    uint64_t restart_timer;
};

/* Returns whether the execution is the server, and then fills in `out`, which has the default options. */
typedef bool (*server_recogniser)(void *context, struct server_node *node,
                                  const struct linux_execution *execution, struct server_settings *out);

/* survey.c */
bool server_survey(struct server *server, server_recogniser recognise, void *context,
                   struct server_members *out, char error[SERVER_ERROR_MAX]);
void server_survey_see(struct server_node *node, const struct linux_execution *execution);

/* attach.c */
/* Sets server.members, unless there is no Compose file or none of its services runs the server. */
bool server_members_find(struct server *server, server_recogniser recognise, void *context,
                         char error[SERVER_ERROR_MAX]);
/* Takes the server's binary and its tools from the first member's image. */
bool server_members_use_image(struct server *server, char error[SERVER_ERROR_MAX]);
/* Call once the driver has declared its defaults and capabilities. */
void server_members_complete(struct server *server);
uint64_t server_members_election_ns(const struct sim_target *target);
/* The number of the member that the service is, or 0. */
uint32_t server_member_number(const struct server *server, const struct server_service *service);
void server_settings_init(struct server_settings *settings);
/* Resolves a relative path as the process would. */
void server_execution_path(const struct linux_execution *execution, const char *path,
                           char out[SERVER_FOLDER_MAX]);
/* Returns the text of a file, for free(), or NULL. It has no effect on the run. */
char *server_inspect_text(const struct server_node *node, const char *path);

/* login.c */
bool server_members_find_login(const struct server *server, char error[SERVER_ERROR_MAX]);
/* A field of x-faultline.client, which any one member may give for all. NULL if none does. */
const char *server_credential(const struct server *server, const char *field);

/* date.c */
void server_members_choose_date(const struct server_project *project, struct sim_cluster_options *options);

/* container.c */
/* NULL unless the machine is both a member and a service. */
const struct server_settings *server_settings_of(const struct server_node *node);
void server_member_bind(struct sim_machine *machine);
void server_member_start(struct server_node *node);
void server_member_stop(struct server_node *node);
void server_member_ended(struct server_node *node);
/* Call when the member has listed the members of its cluster. */
void server_member_check_cluster(const struct server_node *node);
/* The kernel's callback, for every machine. */
void server_executed(void *context, const struct linux_execution *execution);

/* causes.c */
/* Records `loss` if a member that has served no longer has its data. */
void server_member_look_for_data(struct server_node *node, enum server_loss loss);
/* Says in the report who the members are. */
void server_members_note(struct sim_world *world);
void server_members_explain(struct sim_world *world, struct check_finding *finding);

#endif
