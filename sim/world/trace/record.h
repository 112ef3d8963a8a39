/* What happened, written down: every event goes into the digest; into sinks
 * (trace file, failure table, exports) only while there are any. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_TRACE_RECORD_H
#define SIM_WORLD_TRACE_RECORD_H

#include "core/base/bytes.h"

#include <stdbool.h>
#include <stdint.h>

enum { SIM_FIELDS_MAX = 5 };

enum sim_event_kind {
#define EVENT0(name, ...) SIM_EVENT_##name,
#define EVENT1(name, ...) SIM_EVENT_##name,
#define EVENT2(name, ...) SIM_EVENT_##name,
#define EVENT3(name, ...) SIM_EVENT_##name,
#define EVENT4(name, ...) SIM_EVENT_##name,
#define EVENT5(name, ...) SIM_EVENT_##name,
#include "sim/world/trace/events.def"
#undef EVENT0
#undef EVENT1
#undef EVENT2
#undef EVENT3
#undef EVENT4
#undef EVENT5
    SIM_EVENT_COUNT
};

enum sim_field_type {
    SIM_FIELD_NUMBER,
    SIM_FIELD_INDEX,
    SIM_FIELD_TERM,
    SIM_FIELD_MEMBER,
    SIM_FIELD_ID,
    SIM_FIELD_ROLE,
    SIM_FIELD_MESSAGE,
    SIM_FIELD_WIRE,
    SIM_FIELD_REQUEST,
    SIM_FIELD_STATUS,
    SIM_FIELD_STEP,
    SIM_FIELD_TIME,
    SIM_FIELD_HEX
};

struct sim_event_info {
    const char *text;
    uint32_t field_count;
    enum sim_field_type types[SIM_FIELDS_MAX];
    const char *fields[SIM_FIELDS_MAX];
};

const struct sim_event_info *sim_event_info(enum sim_event_kind kind);

struct sim_event {
    uint64_t time_ns;
    uint64_t number; /* From 1 within its run. */
    enum sim_event_kind kind;
    uint32_t machine; /* 0: the world. */
    uint64_t fields[SIM_FIELDS_MAX];
    struct base_bytes text; /* Borrowed for the call. */
};

struct sim_fact_sink;
struct sim_listener;
struct sim_recorder;
struct raft_conf_state;
struct raft_message;
struct wire_request;
struct wire_response;

struct sim_sink {
    void *context;
    void (*event)(void *context, const struct sim_event *event);
    struct sim_sink *next;         /* The recorder's. */
    struct sim_recorder *recorder; /* Whom it was added to. */
};

/* The Raft state of the member that started last. It is not an event, so digests ignore it. */
struct sim_recovered {
    uint64_t count; /* Of starts so far. */
    uint64_t term;
    uint64_t vote;
    uint64_t commit;
    uint64_t last_index;
    uint32_t machine;
};

/* Where a server's latest reply came from. Likewise not an event. */
struct sim_reply_source {
    uint64_t time_ns;
    uint32_t client;
    uint32_t member;
    uint16_t port; /* Of a proxy; 0 for the member itself. */
};

/* The injection point whose callback ran last. Likewise not an event. */
struct sim_triggering {
    uint64_t time_ns;
    uint32_t member;
    const char *point; /* As the scenario wrote it; NULL if none has run. */
};

/* A request that a client sends, or a reply that reaches it, possibly after its call has ended. Likewise not an event. */
struct sim_attempt {
    uint64_t time_ns;
    uint32_t client;
    uint64_t call; /* Of a request, as in its INVOKE event; 0 if it has none. */
    const struct wire_message *message;
};

enum sim_cause_kind {
    SIM_CAUSE_NONE,     /* The event has happened while the script was waiting. */
    SIM_CAUSE_DIRECT,   /* A statement has called the function that caused it. */
    SIM_CAUSE_INDIRECT, /* A module or a built-in function has called that function for the script. */
    SIM_CAUSE_WORKLOAD, /* A load has caused it, or a task that a module has spawned. */
    SIM_CAUSE_LOCK      /* A request of cli:lock or cli:unlock. */
};

/* What in the script has caused the event that sinks are taking. A reply has the cause of its request. */
struct sim_cause {
    enum sim_cause_kind kind;
    uint32_t step; /* See sim/script/lines/lines.h; 0 if unknown. */
    uint32_t line; /* The line of the step, or else the line in which the script is waiting; 0 if unknown. */
    bool is_requested; /* The event is a member's proposal of a revocation that a client has asked for. */
};

struct sim_recorder {
    uint64_t digest[2];
    uint64_t count;
    struct sim_sink *sinks;
    /* For SIM_FIELD_ID: a member's number by its id, 0 when unknown. */
    uint32_t (*number_of)(void *context, uint64_t id);
    void *number_context;
    /* What a call asks and is told, while sinks hear of INVOKE and RETURN; else NULL. */
    const struct wire_request *asked;
    const struct wire_response *answer;
    /* The whole message of a SEND or RECEIVE, and who votes after a CONFIGURATION; else stale. */
    const struct raft_message *message;
    const struct raft_conf_state *configuration;
    /* How long the call took; and what of another event is worth saying, but not in it:
     * also for the time that sinks hear of it, else 0 and NULL. A trace's reader knows the first. */
    uint64_t took_ns;
    const char *words;
    const struct raft_entry *entry; /* Of an APPEND; else stale. */
    struct sim_recovered recovered;
    struct sim_reply_source reply;
    struct sim_triggering triggering;
    void (*attempt)(void *context, const struct sim_attempt *attempt); /* Optional; a sink may set it. */
    void *attempt_context;
    /* While sinks hear of a disk operation, a stall, a held goroutine or a clock's jump: its length; else 0. */
    int64_t span_ns;
    const char *held_in; /* While they hear of a held goroutine or thread: its function; else NULL. */
    /* A request that was seen on the wire, which has no event. Optional; a sink may set it. */
    void (*observed)(void *context, uint64_t time_ns, const struct wire_request *request);
    void *observed_context;
    /* Internal: see sim/world/trace/details.h. */
    struct sim_sink *detail_sink;
    void *trail;
    const void *detail;
    bool has_detailed_roles;
    struct sim_cause cause;              /* Stale for a detail. */
    const struct sim_listener *listener; /* Internal: see sim/world/trace/listener.h. */
    const struct sim_fact_sink *facts;   /* Internal: see sim/world/trace/facts.h. */
};

void sim_recorder_init(struct sim_recorder *recorder, uint64_t seed);
void sim_recorder_add(struct sim_recorder *recorder, struct sim_sink *sink);
/* Put one event into the digest and to the sinks. `fields` has as many as its kind. */
void sim_record(struct sim_recorder *recorder, uint64_t time_ns, enum sim_event_kind kind, uint32_t machine,
                const uint64_t *fields, struct base_bytes text);
/* What sim_record does to a digest, for an event of a kind with so many fields. */
void sim_event_chain(uint64_t digest[2], const struct sim_event *event, uint32_t field_count);
/* 32 hex digits and a terminator: the digest of everything so far. */
void sim_recorder_digest(const struct sim_recorder *recorder, char out[33]);

/* One event as a line without its time: "leads term 3". Answers
 * the length it would have; writes at most `size` bytes, terminated. */
size_t sim_event_print(const struct sim_recorder *recorder, const struct sim_event *event, char *out,
                       size_t size);
/* One field's value as that line has it: "leader". Writes at most `size` > 0 bytes, terminated. */
void sim_field_print(const struct sim_recorder *recorder, enum sim_field_type type, uint64_t value, char *out,
                     size_t size);

#endif
