/* The inside of a world, shared by the files that are its parts. Scripts, judges and
 * campaigns see sim/world/world.h instead. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_INSIDE_H
#define SIM_WORLD_INSIDE_H

#include "core/client/client.h"
#include "core/member/member.h"
#include "sim/world/disk/disk.h"
#include "sim/world/guest/guest.h"
#include "sim/world/target/target.h"
#include "sim/world/clock.h"
#include "sim/world/deployment.h"
#include "sim/world/memory/heap.h"
#include "sim/world/client/hold.h"
#include "sim/world/client/load.h"
#include "sim/world/point.h"
#include "sim/world/memory/pool.h"
#include "sim/world/queue.h"
#include "sim/world/stage.h"
#include "sim/world/world.h"

enum sim_item_kind {
    SIM_ITEM_FRAME, /* data: struct sim_frame, arrives at `machine` */
    SIM_ITEM_TICK,  /* the tick timer of `machine` */
    SIM_ITEM_DUE,   /* its other timer */
    SIM_ITEM_CPU,   /* its processor is free again */
    SIM_ITEM_DISK,  /* its disk may have finished something */
    SIM_ITEM_TIMER, /* data: struct sim_timer of a script or a load */
    SIM_ITEM_STAGE, /* a slow stage of `machine` may take its next turn */
    SIM_ITEM_WAKE,  /* the target asked to run on `machine` */
    SIM_ITEM_REPLY  /* data: a frame that the target has already carried to the client `machine` */
};

/* What travels: one block of the pool, the message flattened behind it. */
struct sim_frame {
    struct sim_frame *next; /* In an inbox or outbox. */
    uint32_t size_bytes;    /* Of the block. */
    uint32_t from;
    uint32_t to;
    uint32_t cuts;                /* The link's count of cuts when it left. */
    uint64_t connection;          /* A client's, or a packet's flow; else 0. */
    bool is_reset;                /* The connection is gone, or the peer's process is. */
    bool is_datagram;             /* Raft's own: may be lost, doubled, overtaken. */
    bool is_corrupt;              /* Bits flipped under way, and the checksum says so. */
    bool is_waiting;              /* Counted among those its link has under way, */
    bool is_windowed;             /* and its bytes in its link's window. */
    uint8_t attempts;             /* Times it found a machine without power. */
    bool is_packet;               /* Opaque bytes follow in place of a message. */
    bool met_cut;                 /* With `tcp`: its link was cut when it left. */
    struct wire_message *message; /* NULL for a reset. */
};

enum { SIM_PIPELINE_WORKERS = 4 };

/* Between members, after the sender has lost power; see network/pipeline.c. */
struct sim_pipeline {
    uint64_t silent_ns; /* Since when the peer has waited on a dead stream, */
    uint64_t until_ns;  /* and when it opens another, */
    uint32_t peer_life; /* unless this incarnation ends first. */
    uint64_t free_ns[SIM_PIPELINE_WORKERS];
};

/* From a member to its leader; see network/lease_connections.c. */
struct sim_idle_connections {
    uint32_t count;
    uint32_t sender_life, receiver_life;
};

/* TCP's congestion window, as large messages see it; see network/flow_control.c. */
struct sim_slow_start {
    uint64_t window_bytes;
    uint64_t round_ns;   /* When the latest round trip began, */
    uint64_t sent_bytes; /* and what was sent in it. */
};

/* One direction between two machines. */
struct sim_link {
    uint64_t last_arrival_ns;
    uint32_t cuts; /* How often it was cut: what left before the last cut is lost. */
    bool is_cut;
    uint16_t options;     /* 0: the network's; else a slot of world->links. */
    uint32_t waiting;     /* Frames sent that the receiver has not taken yet. */
    uint64_t window;      /* Bytes of a client's streams, from the outbox to the receiver. */
    uint64_t free_ns;     /* When what was sent before is through, where bandwidth is short. */
    uint64_t stream;      /* A client's: the connection it opened last over this link, */
    uint32_t stream_cuts; /* and how often either direction had been cut by then. */
    uint32_t hello_count; /* Of that connection. */
    bool is_draining;     /* The member has said GOODBYE on that connection. */
    uint64_t old_stream;  /* The previous connection, if it was draining when the client opened this one, */
    uint32_t old_stream_cuts;
    bool is_held;         /* What is sent waits, in order, until it is released. */
    uint32_t held_count;
    struct sim_held *held_first, *held_last;
    uint64_t control_arrival_ns; /* last_arrival_ns without entries and snapshots. */
    uint64_t control_free_ns;    /* free_ns without them, */
    uint64_t bulk_free_ns;       /* and for them alone. */
    uint64_t rate_bytes;         /* The bandwidth from which these times were computed. */
    raft_term append_term;       /* Of the last append that took bandwidth. */
    raft_index append_index;
    uint64_t bulk_flow; /* Of the last large packet. */
    uint64_t full_ns; /* When a watch last found the window full; 0 if never. */
    uint16_t cut_ports[4]; /* Packets from or to these are dropped; unused slots are 0, and come last. */
    struct sim_stall *stalls; /* Connections that wait for a retransmission. */
    uint64_t connected_ns;    /* While either direction is cut: since when, */
    uint32_t connected_life;  /* and the sender's incarnation then; 0 if it was down. */
    struct sim_pipeline pipeline;
    struct sim_slow_start slow_start;
    struct sim_idle_connections idle;
    bool is_filtered; /* A fault of single messages may take what is sent. */
};

enum sim_work_kind { SIM_WORK_FRAME, SIM_WORK_TICK, SIM_WORK_DUE, SIM_WORK_DISK, SIM_WORK_STAGE };

/* Something the processor of a machine has to do. */
struct sim_work {
    enum sim_work_kind kind;
    uint32_t value;   /* A stage, or a disk's status. */
    bool is_released; /* A slow stage has let it go. */
    uint64_t token;
    struct sim_frame *frame;
};

struct sim_connection {
    uint32_t client;
    uint64_t number;
    uint32_t watch_count;
    bool has_renewals;        /* Their stream stays open. */
    uint32_t idle_ping_count; /* Since the last request, and without an open stream. */
};

/* A soft timer: one pending event at most is the right one; it looks again when it
 * comes and is never cancelled. */
struct sim_soft_timer {
    uint64_t due_ns;   /* True time; UINT64_MAX never. */
    uint64_t event_ns; /* The event that counts; UINT64_MAX none. */
};

struct sim_peer {
    raft_id id;
    uint32_t number;
    uint32_t address; /* Where it was told that the peer lives. */
};

/* A call of a client that is under way. */
struct sim_call {
    uint64_t call;   /* The client's number, */
    uint64_t number; /* and the world's. */
    sim_call_done done;
    void *context;
    struct wire_message *request;
    uint32_t request_bytes;
    uint64_t began_ns;
    bool is_for_one;                /* The caller chose one member, so the client tries no other. */
    sim_machine_number only_member; /* The chosen member, or 0. */
};

struct sim_watcher {
    uint64_t watch;
    sim_watch_batch batch;
    void *context;
    uint64_t adrift_ns; /* No member has had it since then, as far as the judges know; 0: one has. */
};

/* A lease that a client was told to keep alive. */
struct sim_kept_lease {
    int64_t lease;
    uint64_t ttl_ns;
    uint64_t held_ns; /* Its client believed in it then; 0: never, at a look. */
};

struct sim_locker {
    uint64_t lock;
    sim_lock_done done;
    void *context;
};

/* A call that was answered, until the client's step is over. */
struct sim_completion {
    struct sim_completion *next;
    uint32_t size_bytes;
    uint32_t machine;
    bool is_unknown;
    uint64_t call; /* 0: a batch of `watch`, or the end of waiting for `lock`. */
    uint64_t watch;
    uint64_t lock;
    struct wire_message *message;
};

/* How a process ends that was killed in the middle of its own step: when the step is
 * over, and nothing that it did after the blow has happened. */
enum sim_doom { SIM_DOOM_NONE, SIM_DOOM_CRASH, SIM_DOOM_POWER_OFF };

enum { SIM_UNSYNCED_FILES = 16, SIM_ASKED_MAX = 32 };

/* A member asks over a connection of its own, whose number is that of the question and,
 * above it, that of the process. */
enum { SIM_QUESTION_BITS = 24, SIM_LIFE_MASK = 0xffff };

/* The connection number that a member sees has the sender's machine number in its top bits. */
enum { SIM_SENDER_SHIFT = 40 };

/* An operation asked of the disk, for the point after it. */
struct sim_asked {
    uint64_t token;
    uint64_t kinds;
    enum sim_point_verb verb;
    bool is_open;
};

enum sim_role { SIM_ROLE_MEMBER, SIM_ROLE_CLIENT, SIM_ROLE_DISCOVERY, SIM_ROLE_APPLICATION };

struct sim_member_state {
    /* Identity and start. */
    uint64_t member_id;
    uint64_t cluster_id;
    struct sim_boot boot;
    const struct sim_restore *restore; /* While it is started from a backup. */
    bool is_left_behind;               /* The member has been down since another member forced a new cluster of etcd. */
    bool is_forced;                    /* While it is started as the only member. */
    bool is_booting;                   /* It has not reported its identity yet. */
    bool heals;                        /* It restarts when the faults end. */
    enum sim_station station;          /* While it lives: its Raft role, as others see it. */
    uint64_t elected_ns;               /* When it last became the leader. */
    bool is_learner;
    struct member_status last; /* As it was when it went down. */
    uint64_t last_hash;

    /* The core and its interfaces. */
    struct member *member;
    struct guest *guest; /* NULL unless it runs an external core. */
    struct host host;
    struct host_observer observer;
    struct sim_random random_raft;

    /* Stages of its work. */
    struct sim_stage stages[HOST_STAGE_COUNT];
    uint32_t slow_stages; /* Bits of those with a pace of their own, */
    uint32_t busy_stages; /* of those that may have something waiting, */
    uint32_t woken;       /* and of those in the machine's `work`. */

    /* Ticks, on the monotonic clock. */
    struct sim_soft_timer tick_timer;
    uint64_t tick_ns;
    uint64_t tick_base_ns; /* Local instant of tick 0. */
    uint64_t ticks_told;
    uint64_t tick_due;           /* Number of the tick the member wants next. */
    uint64_t tick_next_local_ns; /* Local instant of tick ticks_told + 1. */
    uint64_t stalled_until_ns;   /* True time; 0: not stalled. */
    uint64_t stalled_local_ns;   /* Local instants at which a stall or a pause began. */
    uint64_t paused_local_ns;
    uint64_t early_ticks;      /* Passed before a gap and not delivered yet: they precede all queued work. */
    uint32_t work_before_tick; /* After a gap: this much queued work precedes the tick. */

    /* Storage. */
    struct disk platter;        /* The disk as the core gets it. */
    struct disk_tag *survivors; /* Unsynced and whole after a power loss, until the restart. */
    uint32_t survivor_count, survivor_capacity;
    uint64_t unsynced[SIM_UNSYNCED_FILES]; /* Kinds written and not synced, by file. */
    struct sim_asked asked[SIM_ASKED_MAX];
    uint32_t asked_next;
    uint64_t appended, appended_bytes; /* Entries that its log was given, ever. */

    /* Peers and clients. */
    struct sim_peer peers[SIM_MEMBERS_MAX];
    uint32_t peer_count;
    uint64_t asked_number; /* Its last query, */
    uint32_t asked_whom;   /* and to whom. */
    struct sim_connection *connections;
    uint32_t connection_count, connection_capacity;
    uint64_t served;
    bool is_heard; /* The scenario listens to its output. */
    uint64_t ended_apps; /* Those that shared its machine when it went down, and start with it. Bit 0 is a1. */

    /* The scenario's `data` on the built-in core: see sim/world/data/durations.h. */
    bool has_data;
    raft_term data_term;      /* Of the leader that last began to send it to this incarnation; or 0. */
    uint64_t data_arrival_ns; /* When that transfer ends. */
};

struct sim_client_state {
    struct client *client;
    struct client_host client_host;
    uint64_t made_ns;

    /* Connections. */
    uint32_t endpoints[SIM_MEMBERS_MAX];
    uint8_t endpoint_addresses[SIM_MEMBERS_MAX]; /* Where it believes them to live. */
    uint32_t endpoint_count;
    uint64_t told_members; /* The members to call since its list was renewed; 0: all endpoints. */
    bool is_hanging_up;    /* The scenario has it close its connections. */
    uint64_t notice_ns;    /* The time it takes to replace a member that is gone; 0: unbounded. */
    uint64_t pause_ns;     /* The longest backoff between attempts to connect. */
    uint64_t ping_timeout_ns;
    bool has_fast_pings; /* They are more frequent than gRPC allows. */

    /* Operations in flight. */
    uint64_t timeout_ns; /* Of its calls. */
    struct sim_call *calls;
    uint32_t call_count, call_capacity;
    struct sim_watcher *watchers; /* By number. */
    uint32_t watcher_count, watcher_capacity;
    uint64_t watch_number;
    struct sim_kept_lease *kept;
    uint32_t kept_count, kept_capacity;
    struct sim_locker *lockers;
    uint32_t locker_count, locker_capacity;
    uint16_t ports[SIM_MEMBERS_MAX]; /* These four are as in sim_client_options. */
    sim_machine_number proxies[SIM_MEMBERS_MAX];
    char user[SIM_CREDENTIAL_MAX + 1];
    char password[SIM_CREDENTIAL_MAX + 1];
};

struct sim_app_options;
struct sim_app_report;

struct sim_app_state {
    const struct sim_app_options *options;
    bool needs_files; /* The next start writes the files of the options. */
    bool is_checked;  /* A lock check or a client check restarts it. */
    int status;       /* Of its last exit, as a shell reports it. */
    uint64_t signals; /* Bits of those that the scenario has sent to this incarnation. */
};

/* What every machine has, followed by the state of its role. */
struct sim_machine {
    struct sim_machine *next; /* Among the spare ones. */
    struct sim_world *world;
    uint32_t number;
    enum sim_role role;
    char name[40];
    uint32_t site; /* A slot of the options' sites. */
    struct sim_cluster_options options;
    void *target_state; /* Owned by the target. */
    struct sim_clock clock;
    uint64_t disturbed_ns; /* Something was done to it, or its links, up to then. */

    /* Power, and the process. */
    bool is_powered;
    bool is_alive; /* The process runs, or is paused. */
    bool is_paused;
    bool has_started; /* Ever. */
    bool is_stopping; /* It said stop in this step. */
    bool is_leaving;  /* The operator asked it to. */
    bool is_in_step;
    enum sim_doom doom;
    uint32_t life;           /* Incarnation, from 1. */
    char exit[256];          /* Why its process ended, in words; "" while it runs. */
    enum sim_doom killed_by; /* NONE: it ended by itself, */
    enum member_end end;     /* for this. */
    struct sim_heap *heap;

    /* The processor. */
    uint64_t busy_until_ns;
    uint64_t held_until_ns;    /* The end of the last hold of a goroutine in this process. */
    uint64_t cpu_event_ns;     /* UINT64_MAX: none under way. */
    uint32_t slow_thousandths; /* SIM_USUAL_PACE unless slowed. */
    uint64_t slowed_wait_ns;   /* The longest time that it has worked without a break while slowed, */
    uint64_t slowed_since_ns;  /* the start of the latest such work, */
    uint64_t slowed_until_ns;  /* and its end. */
    struct sim_work *work;
    uint32_t work_first, work_count, work_capacity;
    struct sim_frame *outbox, **outbox_end;
    uint64_t stepped_ns; /* Its last step, */
    uint32_t steps_then; /* and how many it took at that instant. */
    struct sim_soft_timer due_timer;
    struct sim_random random_schedule;

    /* The network. */
    uint32_t address;     /* How often it has moved. */
    struct sim_link *out; /* To each member, by number; on an application, to each machine. */
    struct sim_link *in;  /* From the same machines; NULL on a member. */
    uint32_t readdress_count; /* How often its address has changed and its name has not. */
    bool is_unresolvable;
    struct sim_name_fault name_fault;
    struct sim_certificate certificate;
    struct sim_random random_network;
    struct sim_random random_corrupt;

    /* The disk; NULL for a role that stores nothing. */
    struct sim_disk *disk;
    struct sim_disk_host disk_host;
    struct sim_random random_disk;
    struct sim_random random_power;
    bool is_wiped;      /* Nothing is on its disk since it ran last. */
    bool is_harmed;     /* Faults beyond a power loss were done to its disk. */
    bool has_forgotten; /* Its directory was deleted, or put back as it once was. */

    /* The state of the other roles stays zero. */
    struct sim_member_state as_member;
    struct sim_client_state as_client;
    struct sim_app_state as_app;
    struct kv *registry; /* The discovery service's store. */
};

static inline bool sim_is_member(const struct sim_machine *machine)
{
    return machine->role == SIM_ROLE_MEMBER;
}

struct sim_timer {
    struct sim_timer *next; /* Free list. */
    uint64_t number;        /* 0: cancelled or free. */
    void (*fire)(void *context);
    void *context;
};

struct sim_id {
    uint64_t id;
    uint32_t number;
};

struct sim_apps {
    uint32_t count;
    void (*listen)(void *context, const struct sim_app_report *report);
    void *context;
    struct sim_queued_report *first, *last;
};

struct sim_world {
    struct sim_options options;
    const struct sim_target *target;
    void *target_state; /* Owned by the target. */
    enum sim_halt halt;
    char halt_reason[960];
    uint64_t seed;
    uint64_t now_ns;
    struct sim_queue *queue;
    struct sim_pool *pool;
    struct sim_recorder recorder;
    struct check *check;
    struct sim_random random;
    bool has_changed;
    uint64_t event_count;
    struct sim_cost cost;
    struct {
        bool is_taken;
        bool is_transferred; /* To a member that had never had its last entry, so no bug of that member has caused it. */
        raft_index highest_indexes[SIM_MEMBERS_MAX + 1];
    } snapshots; /* On cores. */
    struct sim_coverage coverage;
    uint64_t about_until_ns[SIM_FAULT_COUNT]; /* SIM_ABOUT_ELECTIONS after the fault last befell anybody. */

    struct sim_machine **machines; /* By number; NULL beyond the members, up to the clients. */
    uint32_t machine_capacity;
    uint32_t machine_count; /* Highest number, without applications. */
    uint32_t member_count;
    struct sim_apps apps;
    struct sim_machine *spare;          /* Memory of earlier seeds' machines, by kind. */
    struct sim_link_options *links;     /* From 1: options of single links. */
    uint32_t link_count, link_capacity;
    struct sim_id *ids; /* Member ids ever seen, for printing and judging. */
    uint32_t id_count, id_capacity;

    struct sim_timer **timers; /* Blocks, for freeing. */
    uint32_t timer_block_count;
    struct sim_timer *timer_free;
    uint64_t timer_number;
    struct sim_completion *completions, **completions_end;
    struct sim_heap *client_heap;
    uint64_t call_number;
    struct sim_load *loads;
    struct sim_name_fault name_fault; /* Of all names. */
    uint32_t registry; /* The machine of the discovery service; 0: there is none. */

    uint64_t *led; /* Clusters that have had a leader, the newest last. */
    uint32_t led_count, led_capacity;
    struct sim_hold *holds; /* Of locks; their memory is scripts' and loads'. */

    struct sim_disk_image **images; /* Numbered from 1. */
    uint32_t image_count;
    sim_point_reached reach; /* NULL: nobody waits at a point. */
    void *reach_context;
    bool is_reached; /* The script acts in the middle of a step. */

    uint64_t disturbed_ns;  /* Something was done to all links, */
    uint64_t reach_look_ns; /* and when to see next who can catch up. */
    uint32_t watch_looks_to_skip;

    uint32_t value_counts[3]; /* By enum sim_value_range. */

    /* Healing and settling. */
    bool is_healed;
    uint64_t healed_ns; /* When that happened. */
    bool is_settled;
    uint64_t settle_deadline_ns;
    uint64_t settle_applied; /* Sum of applied indexes, to see who catches up. */
    uint64_t settle_look_ns;
    uint32_t prober;
    uint32_t probe_state;  /* 0 none under way, 1 under way, 2 answered. */
    bool is_out_of_space;  /* The quota refused the first probe. */
    bool is_reconfigured;  /* Somebody asked for a change of the membership. */
    bool has_probed_write; /* The first probe was answered, */
    bool has_asked_write;  /* The first of each was asked, */
    bool has_asked_change; /* and the second one made. */
    char text[256];        /* Of a refusal. */
    struct {
        uint32_t client;  /* 0 until the first read. */
        uint64_t members; /* Its endpoints. */
        uint64_t failed;  /* Those whose reads in this round did not all succeed. */
        uint32_t in_flight;
        uint64_t next_round_ns;
        uint64_t proxy_ready_ns; /* As in struct check_final_reader. */
    } final_reads;
    struct plant *plant; /* NULL without --plant. */
    struct sim_served *served;
    struct sim_activity *activity;
    struct sim_steps *steps; /* NULL without --exhaust. */
    const struct sim_srv_set *srv_sets; /* Newest first. */
    struct sim_fault_record *faults;
    struct sim_stall *stalls; /* Of all links, newest first. */
    struct sim_ending *ending;
    struct sim_lease_reader *lease_reader;
    struct sim_message_fault *message_faults; /* Oldest first. */
};

/* NULL if no machine has this number. */
static inline struct sim_machine *sim_machine_find(const struct sim_world *world, uint32_t number)
{
    bool is_app = number > SIM_MACHINES_MAX && number - SIM_MACHINES_MAX <= world->apps.count;
    return number <= world->machine_count || is_app ? world->machines[number] : NULL;
}

/* Visits the machines of every role in order, starting from NULL. Returns NULL after the last. */
static inline struct sim_machine *sim_machine_next(const struct sim_world *world,
                                                   const struct sim_machine *machine)
{
    uint32_t number = machine ? machine->number + 1 : 1;
    if (number > world->member_count && number <= SIM_MEMBERS_MAX) {
        number = SIM_MEMBERS_MAX + 1;
    }
    if (number > world->machine_count && number <= SIM_MACHINES_MAX) {
        number = SIM_MACHINES_MAX + 1;
    }
    return sim_machine_find(world, number);
}

/* The highest number that the machine's `out` and `in` have a link for. */
static inline uint32_t sim_last_link(const struct sim_machine *machine)
{
    return machine->role == SIM_ROLE_APPLICATION ? SIM_NUMBER_MAX : SIM_MEMBERS_MAX;
}

static inline bool sim_world_can(const struct sim_world *world, enum sim_capability capability)
{
    return sim_target_can(world->target, capability);
}

static inline void sim_machine_changed(struct sim_machine *machine, enum sim_change change)
{
    if (machine->world->target->changed) {
        machine->world->target->changed(machine, change);
    }
}

/* world.c */
/* Ends the run without a verdict on the system under test. The first reason counts. */
void sim_world_halt(struct sim_world *world, enum sim_halt halt, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
struct sim_machine *sim_machine_at(const struct sim_world *world, uint32_t number);
struct sim_machine *sim_machine_new(struct sim_world *world, enum sim_role role);
void sim_emit(struct sim_world *world, enum sim_event_kind kind, uint32_t machine, const uint64_t *fields);
void sim_emit_text(struct sim_world *world, enum sim_event_kind kind, uint32_t machine,
                   const uint64_t *fields, struct base_bytes text);
/* The same for an event whose `words` say more to people than its text; the digest knows the text only. */
void sim_emit_words(struct sim_world *world, enum sim_event_kind kind, uint32_t machine,
                    const uint64_t *fields, const char *text, const char *words);
void sim_announce(struct sim_world *world);
/* Count a fault of the machine. */
void sim_cover(struct sim_machine *machine, enum sim_fault fault);
/* A client asks a member. */
void sim_cover_asked(struct sim_machine *machine, const struct wire_request *request);
enum sim_station sim_station_of(const struct sim_machine *machine);
/* sim/world/target/guest.c: starts a member on an external core. */
void sim_guest_begin(struct sim_machine *machine, const struct member_config *config, uint64_t local_ns);
/* reach.c: up to `until_ns` something is done to it: nothing is demanded of it meanwhile. */
void sim_disturb(struct sim_machine *machine, uint64_t until_ns);
/* Tell the judges who can catch up. */
void sim_reach_look(struct sim_world *world);
/* It runs at its usual pace, on a sound disk, and gets its work done. */
bool sim_reach_is_sound(const struct sim_machine *machine);
/* The same, and nothing was done to it just now, and its clock counts much as others do. */
bool sim_reach_is_undisturbed(const struct sim_machine *machine);
/* It has stood for election in vain, and waits for up to 1024 election timeouts before it does so again: it
 * follows nobody meanwhile. */
bool sim_reach_holds_back(const struct sim_machine *machine);
/* Would `from` send to where `to` lives? Whoever knows no address answers over the
 * connection it was spoken to, unless it must know one. */
bool sim_reach_is_known(const struct sim_machine *from, const struct sim_machine *to, bool must_be);
/* Of several who believe to lead the member's cluster the one of the latest term; NULL: nobody. */
const struct sim_machine *sim_reach_leader(const struct sim_world *world, const struct sim_machine *member);
uint64_t sim_reach_longest(const struct sim_dist *dist);
/* What its state takes at most on its way to somebody, where nothing fails. */
uint64_t sim_reach_state_ns(const struct sim_machine *leader, uint64_t round_ns);
/* calm.c: tell the judges whether nothing fails, as far as anybody can see. */
void sim_calm_look(struct sim_world *world);
/* hearing.c: tell them which watches have to hear of all that changes. */
void sim_hearing_look(struct sim_world *world);
/* Nothing has come between the client and any of its members since then, nor keeps it from asking them. */
bool sim_hearing_had_way(const struct sim_machine *client, uint64_t since_ns);
/* Whether a healthy member's reply must reach the client within `timeout_ns`. */
bool sim_hearing_is_in_time(const struct sim_machine *client, uint32_t member, uint64_t timeout_ns);
/* thrift.c: tell the judges what the members of a cluster at rest keep. */
void sim_thrift_look(struct sim_world *world);
void sim_push(struct sim_world *world, uint64_t time_ns, enum sim_item_kind kind, uint32_t machine,
              void *data, uint64_t value);
uint32_t sim_number_of(const struct sim_world *world, uint64_t member_id);
void sim_learn_id(struct sim_world *world, uint64_t member_id, uint32_t number);

/* machine.c: the process and its processor */
void sim_machine_input(struct sim_machine *machine, const struct sim_work *work);
void sim_machine_cpu(struct sim_machine *machine);
void sim_machine_stage(struct sim_machine *machine);
void sim_machine_timer(struct sim_machine *machine, enum sim_item_kind kind);
void sim_machine_arrive(struct sim_machine *machine, struct sim_frame *frame);
void sim_machine_receive(struct sim_machine *machine, struct sim_frame *frame, uint64_t local_ns);
/* Put work behind what waits, for when the step under way is over. */
void sim_machine_later(struct sim_machine *machine, const struct sim_work *work);
/* Forget everything that waits for the processor. */
void sim_machine_drop_work(struct sim_machine *machine);
/* The process ends: its heap goes, its peers and clients see resets unless silent. */
/* Its process is gone: killed, or (SIM_DOOM_NONE) by itself. */
void sim_machine_end(struct sim_machine *machine, enum sim_doom killed_by, bool is_silent);
/* After a step: carry out what it recorded, charge the processor. */
void sim_machine_begin(struct sim_machine *machine);
/* Moves the clients' waiting writes behind the first waiting message of a new leader, if there is one. */
void sim_machine_defer_writes(struct sim_machine *machine);
void sim_timer_set(struct sim_machine *machine, struct sim_soft_timer *timer, enum sim_item_kind kind,
                   uint64_t due_ns);
uint64_t sim_machine_now(const struct sim_machine *machine);

/* host.c: the tables a member is given */
void sim_host_init(struct sim_machine *machine);
void sim_observer_init(struct sim_machine *machine);
/* Pass a point of the member's work; false when the process is over by now. */
bool sim_machine_pass(struct sim_machine *machine, const struct sim_point *point);
/* The same for a bare notice: nothing can be held back there. */
void sim_machine_notice(struct sim_machine *machine, enum sim_point_verb verb, uint64_t kinds, uint64_t term,
                        uint64_t index);
/* Why something cannot be done, in the world's own text. */
const char *sim_refuse(struct sim_world *world, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* The member, or NULL and why not in `*why`. */
struct sim_machine *sim_live_member(struct sim_world *world, uint32_t number, const char **why);

/* A member leads: a cluster that never had a leader is what the world is about from
 * here on. */
void sim_host_led(struct sim_world *world, uint64_t cluster_id);

/* platter.c */
void sim_platter_init(struct sim_machine *machine);
/* The point after an operation: its answer is about to be told. */
void sim_platter_done(struct sim_machine *machine, uint64_t token);

/* operate.c */
/* Where the machine was to be found before it moved for the first time. */
void sim_member_first_url(uint32_t number, char out[32]);
/* Kills the member if it runs, before its address changes. Returns NULL, or why it cannot move. */
const char *sim_member_leave_address(struct sim_machine *machine);
/* Does the machine know where that peer lives? */
bool sim_host_knows(const struct sim_machine *machine, const struct sim_machine *peer);
/* A core on trial can answer whoever writes to it, though its log does not say yet that there is
 * such a member: a newcomer is told of the founders only, and its leader may have come later. */
void sim_host_hear(struct sim_machine *machine, raft_id id, const struct sim_machine *peer);
/* Whoever was killed in its own step dies now. */
void sim_machine_execute(struct sim_machine *machine);
/* The timer's stall is over: what ticked meanwhile is lost but for one. */
void sim_machine_unstall(struct sim_machine *machine);

/* network.c */
void sim_network_send(struct sim_world *world, struct sim_frame *frame);
struct sim_frame *sim_frame_new(struct sim_world *world, uint32_t from, uint32_t to, uint64_t connection,
                                const struct wire_message *message);
/* Sends opaque bytes as a datagram; the target's own transport makes streams of them. */
void sim_packet_send(struct sim_world *world, uint32_t from, uint32_t to, uint32_t flow,
                     struct base_bytes bytes);
struct base_bytes sim_packet_bytes(const struct sim_frame *frame);
void sim_frame_free(struct sim_world *world, struct sim_frame *frame);
/* Count its bytes as under way, from now until it is freed. */
void sim_frame_window(struct sim_world *world, struct sim_frame *frame);
/* Is as much under way to this client as a window holds? */
bool sim_stream_is_full(const struct sim_world *world, uint32_t from, uint32_t to);
void sim_network_reset(struct sim_world *world, uint32_t from, uint32_t to, uint64_t connection);
/* A frame sets out, with what was drawn for its way. */
void sim_network_travel(struct sim_world *world, struct sim_link *link, struct sim_frame *frame,
                        uint64_t latency_ns, uint64_t draw);
/* dam.c: a link that is held keeps the frame. */
void sim_dam_keep(struct sim_world *world, struct sim_link *link, struct sim_frame *frame,
                  uint64_t latency_ns, uint64_t draw);
/* The run is over. */
void sim_dams_drop(struct sim_world *world);
struct sim_link *sim_link_of(const struct sim_world *world, uint32_t from, uint32_t to);
/* Its own, or those that all links share which have none. */
const struct sim_link_options *sim_options_of(const struct sim_world *world, const struct sim_link *link);
/* Has the link been cut since this frame left? */
bool sim_frame_is_lost(const struct sim_world *world, const struct sim_frame *frame);
/* On a link from a client: the count of cuts at the start of that connection; NULL if the client has given it up. */
uint32_t *sim_stream_cuts(struct sim_link *link, uint64_t connection);
/* Was nothing lost of what a client has sent a member since it connected? */
bool sim_stream_is_whole(const struct sim_world *world, uint32_t client, uint32_t member);
/* What a frame that has arrived does to its stream. Answers whether the machine still
 * gets it: as it is, or as the news that the stream is broken. */
bool sim_stream_arrive(struct sim_world *world, struct sim_frame *frame);
void sim_network_heal(struct sim_world *world);
/* Calls `visit` for every directed link. */
void sim_each_link(struct sim_world *world, void (*visit)(struct sim_world *world, uint32_t a, uint32_t b));
/* When the last of what members have under way to each other arrives: a link keeps its
 * order, so all that is sent before waits for it. */
uint64_t sim_network_backlog_ns(const struct sim_world *world);

/* caller.c: client machines */
void sim_client_arrive(struct sim_machine *machine, const struct sim_frame *frame);
/* Is it connected to the member, as far as it knows? */
bool sim_client_is_with(const struct sim_machine *machine, sim_machine_number member);
void sim_client_due(struct sim_machine *machine);
void sim_client_drop(struct sim_machine *machine);
/* Tell callers of what was answered in the step that is over. */
void sim_completions_run(struct sim_world *world);

/* disaster.c */
void sim_disaster_configure(const struct sim_machine *machine, struct member_config *config);
void sim_disaster_started(const struct sim_machine *machine);

/* registry.c: the discovery service */
#define SIM_REGISTRY_URL "http://discovery:2379"
void sim_registry_arrive(struct sim_machine *machine, const struct sim_frame *frame);

/* load.c */
void sim_loads_drop(struct sim_world *world);

#endif
