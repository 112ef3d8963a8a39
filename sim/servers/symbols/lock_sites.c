/* Finds lock sites without a disassembler. A call is the opcode E8 with the exact distance to one of a few functions.
 * An inlined Lock or Unlock is an atomic instruction that Go's inlining tree attributes to a mutex. Both patterns are
 * too specific to match inside another instruction. Applications also have a site at every other atomic instruction, and at
 * calls that start a goroutine or use another type of the package sync. Two more patterns are less specific, so their
 * site is the start of the line, which is certainly that of an instruction. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/symbols/lock_sites.h"

#include "core/base/hash.h"
#include "sim/base/memory.h"
#include "sim/servers/symbols/go_table.h"
#include "sim/servers/symbols/inside.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

enum { CALL = 0xe8, CALL_BYTES = 5, LOCK_PREFIX = 0xf0, CMPXCHG = 0xb10f, XADD = 0xc10f };
enum { CALLEES_MAX = 256, INLINING_DEPTH_MAX = 16 };

enum operation { OPERATION_NONE, OPERATION_WAIT, OPERATION_UNLOCK, OPERATION_OTHER, OPERATION_START };

struct search {
    const struct go_table *table;
    struct symbols_lock_sites *sites;
    struct {
        uint64_t address;
        enum operation operation;
        bool receives;
    } callees[CALLEES_MAX];
    uint32_t callee_count;
};

struct function {
    const char *name;
    uint64_t record, entry;
    uint32_t size;
};

static enum operation operation_of(const char *name)
{
    static const char *const waits[] = {"sync.(*Mutex).Lock",    "sync.(*RWMutex).Lock",
                                        "sync.(*RWMutex).RLock", "runtime.chansend1",
                                        "runtime.chanrecv1",     "runtime.chanrecv2",
                                        "runtime.closechan",     "runtime.selectgo",
                                        "runtime.selectnbsend",  "runtime.selectnbrecv"};
    static const char *const unlocks[] = {"sync.(*Mutex).Unlock", "sync.(*RWMutex).Unlock",
                                          "sync.(*RWMutex).RUnlock"};
    for (size_t i = 0; i < sizeof waits / sizeof waits[0]; i++) {
        if (strcmp(name, waits[i]) == 0) {
            return OPERATION_WAIT;
        }
    }
    for (size_t i = 0; i < sizeof unlocks / sizeof unlocks[0]; i++) {
        if (strcmp(name, unlocks[i]) == 0) {
            return OPERATION_UNLOCK;
        }
    }

    static const char *const others[] = {"sync.(*WaitGroup).", "sync.(*Cond).", "sync.(*Once).Do",
                                         "sync.(*Map).", "sync/atomic."};
    for (size_t i = 0; i < sizeof others / sizeof others[0]; i++) {
        if (strncmp(name, others[i], strlen(others[i])) == 0) {
            return OPERATION_OTHER;
        }
    }
    return strcmp(name, "runtime.newproc") == 0 ? OPERATION_START : OPERATION_NONE;
}

static bool is_receive(const char *name)
{
    return strcmp(name, "runtime.chanrecv1") == 0 || strcmp(name, "runtime.chanrecv2") == 0 ||
           strcmp(name, "runtime.selectgo") == 0;
}

/* --- the function table --- */

static struct function function_at(const struct go_table *table, uint64_t slot)
{
    uint64_t record = go_record_at(table, slot);
    return (struct function){.name = go_text_at(table, GO_HEADER_NAMES, go_u32(table, record + GO_FUNC_NAME)),
                             .record = record,
                             .entry = table->text + go_u32(table, record),
                             .size = go_function_size(table, slot)};
}

/* The first table of a function marks the code in which Go must not preempt it, such as write barriers. */
static bool is_preemptible(const struct go_table *table, const struct function *function, uint32_t place)
{
    bool has_tables = go_u32(table, function->record + GO_FUNC_TABLE_COUNT) > 0;
    uint32_t marks = has_tables ? go_u32(table, go_id_offset(table, function->record) + 4) : 0;
    return place < function->size && (marks == 0 || go_value_at(table, marks, place) == UINT32_MAX);
}

static uint64_t fingerprint_of(const struct go_table *table, const struct function *function)
{
    uint64_t hash = base_hash_bytes(0, base_bytes_of(function->name));
    struct go_cursor lines = go_cursor_of(table, go_u32(table, function->record + GO_FUNC_LINES));
    while (go_advance(table, &lines)) {
        hash = base_hash_u64(hash, lines.end);
    }
    return hash;
}

/* The operation that was inlined at `place`. If there is one, `place` becomes one that has its caller's line. */
static enum operation inlined_operation(const struct go_table *table, const struct function *function,
                                        uint32_t *place)
{
    struct go_inlining inlining = go_inlining_of(table, function->record);
    for (int depth = 0; inlining.calls != 0 && depth < INLINING_DEPTH_MAX; depth++) {
        uint32_t slot = go_value_at(table, inlining.calls, *place);
        if (slot >= GO_INLINED_MAX) {
            break;
        }
        struct go_inlined_call call = go_inlined_call(table, &inlining, slot);
        *place = call.place;
        enum operation operation = operation_of(call.name);
        if (operation == OPERATION_WAIT || operation == OPERATION_UNLOCK) {
            return operation;
        }
    }
    return OPERATION_NONE;
}

/* The place of the project's own line, if `place` is in code of the standard library that was inlined there. */
static uint32_t own_place(const struct go_table *table, const struct function *function, uint32_t place)
{
    struct go_inlining inlining = go_inlining_of(table, function->record);
    for (int depth = 0; inlining.calls != 0 && depth < INLINING_DEPTH_MAX; depth++) {
        uint32_t slot = go_value_at(table, inlining.calls, place);
        if (slot >= GO_INLINED_MAX) {
            break;
        }
        struct go_inlined_call call = go_inlined_call(table, &inlining, slot);
        if (symbols_is_own_go(call.name, go_file_at(table, function->record, place))) {
            break;
        }
        place = call.place;
    }
    return place;
}

/* --- instructions --- */

/* The length of a `lock cmpxchg` or `lock xadd` at this offset, or 0 if there is none. */
static uint32_t atomic_length(struct base_bytes code, uint32_t at)
{
    enum { REX = 0x40, HAS_INDEX_BYTE = 4, HAS_NO_BASE = 5 };
    uint32_t opcode_at = at + 1 + ((go_load(code, at + 1, 1) & 0xf0) == REX);
    uint64_t opcode = go_load(code, opcode_at, 2);
    if (opcode != CMPXCHG && opcode != XADD) {
        return 0;
    }

    uint32_t end = opcode_at + 2;
    uint64_t operand = go_load(code, end++, 1); /* ModRM */
    uint64_t mode = operand >> 6;
    uint64_t base = operand & 7;
    if (base == HAS_INDEX_BYTE) {
        base = go_load(code, end++, 1) & 7;
    }
    if (mode == 1) {
        end += 1;
    } else if (mode == 2 || base == HAS_NO_BASE) {
        end += 4;
    }
    return end - at;
}

/* An atomic store or swap is an `xchg` with memory. Its REX prefix does not matter here. */
static bool may_be_exchange(struct base_bytes code, uint32_t at)
{
    enum { XCHG = 0x87, TWO_BYTE_OPCODE = 0x0f };
    return code.data[at] == XCHG && at > 0 && code.data[at - 1] != TWO_BYTE_OPCODE &&
           go_load(code, at + 1, 1) >> 6 < 2;
}

/* Lock and Unlock are the two methods of sync.Locker: `mov 0x18(%r), %r` or 0x20, the receiver, and `call *%r`. */
static bool may_call_locker(struct base_bytes code, uint32_t at)
{
    enum { LOAD = 0x8b48, LOAD_BYTES = 4, GAP_BYTES_MAX = 8, INDIRECT = 0xff, CALL_BY_REGISTER = 0xd0 };
    if (code.data[at] != INDIRECT || (go_load(code, at + 1, 1) & 0xf8) != CALL_BY_REGISTER) {
        return false;
    }

    for (uint32_t back = LOAD_BYTES; back <= LOAD_BYTES + GAP_BYTES_MAX && back <= at; back++) {
        const uint8_t *load = code.data + at - back;
        bool sets_callee = load[2] >> 6 == 1 && (load[2] >> 3 & 7) == (code.data[at + 1] & 7);
        if (go_load(code, at - back, 2) == LOAD && sets_callee && (load[3] == 0x18 || load[3] == 0x20)) {
            return true;
        }
    }
    return false;
}

static enum operation called_operation(const struct search *search, uint64_t target, bool *receives)
{
    for (uint32_t slot = 0; slot < search->callee_count; slot++) {
        if (search->callees[slot].address == target) {
            *receives = search->callees[slot].receives;
            return search->callees[slot].operation;
        }
    }
    return OPERATION_NONE;
}

/* --- sites --- */

/* "(*Raft).Apply" of "github.com/hashicorp/raft.(*Raft).Apply", also where that is inlined. */
static const char *short_function_at(const struct go_table *table, const struct function *function,
                                     uint32_t place)
{
    struct go_inlining inlining = go_inlining_of(table, function->record);
    uint32_t slot = inlining.calls != 0 ? go_value_at(table, inlining.calls, place) : GO_INLINED_MAX;
    const char *name = slot < GO_INLINED_MAX ? go_inlined_call(table, &inlining, slot).name : function->name;
    const char *slash = memrchr(name, '/', strcspn(name, "(["));
    const char *dot = strchr(slash ? slash : name, '.');
    return dot ? dot + 1 : name;
}

static void add_site(struct search *search, const struct function *function, uint32_t place,
                     uint32_t source_place, bool is_for_applications)
{
    const struct go_table *table = search->table;
    struct symbols_lock_sites *sites = search->sites;

    assert(sites->count == 0 || sites->items);

    /* Where two sites meet, the one that servers have too stays. */
    const struct symbols_lock_site *last = sites->count > 0 ? &sites->items[sites->count - 1] : NULL;
    if (last && last->is_for_applications && !is_for_applications &&
        last->address == function->entry + place) {
        sites->count--;
    }
    bool is_ascending = sites->count == 0 || sites->items[sites->count - 1].address < function->entry + place;
    if (!is_ascending || !is_preemptible(table, function, place)) {
        return;
    }

    const char *path = go_file_at(table, function->record, source_place);
    const char *file = strrchr(path, '/');
    const char *folder = file ? memrchr(path, '/', (size_t)(file - path)) : NULL;
    uint32_t line = go_value_at(table, go_u32(table, function->record + GO_FUNC_LINES), source_place);

    sites->items = sim_grow(sites->items, &sites->capacity, sites->count + 1, sizeof *sites->items);
    struct symbols_lock_site *site = &sites->items[sites->count++];
    *site = (struct symbols_lock_site){.address = function->entry + place,
                                       .fingerprint = fingerprint_of(table, function),
                                       .is_go = true,
                                       .is_for_applications = is_for_applications};
    (void)snprintf(site->name, sizeof site->name, "%.80s:%u", folder ? folder + 1 : path, (unsigned)line);
    (void)snprintf(site->function, sizeof site->function, "%s",
                   short_function_at(table, function, source_place));
}

static void add_at_line_start(struct search *search, const struct function *function, uint32_t at,
                              bool needs_name)
{
    const struct go_table *table = search->table;
    struct go_cursor lines = go_cursor_of(table, go_u32(table, function->record + GO_FUNC_LINES));
    uint32_t start = 0;
    while (go_advance(table, &lines) && lines.end <= at) {
        start = (uint32_t)lines.end;
    }

    uint32_t earlier_count = search->sites->count;
    add_site(search, function, start, own_place(table, function, at), true);
    if (search->sites->count > earlier_count) {
        search->sites->items[earlier_count].needs_name = needs_name;
    }
}

static void note_receive(struct search *search, const struct function *function, uint32_t at)
{
    struct symbols_lock_sites *sites = search->sites;
    bool was_added = sites->count > 0 && sites->items[sites->count - 1].address == function->entry + at;
    if (was_added && is_preemptible(search->table, function, at + CALL_BYTES)) {
        sites->items[sites->count - 1].after_address = function->entry + at + CALL_BYTES;
    }
}

/* One breakpoint cannot serve two sites. */
static void drop_shared_addresses(struct symbols_lock_sites *sites)
{
    for (uint32_t slot = 1; slot < sites->count; slot++) {
        if (sites->items[slot - 1].after_address >= sites->items[slot].address) {
            sites->items[slot - 1].after_address = 0;
        }
    }
}

static void search_function(struct search *search, const struct function *function)
{
    struct base_bytes code = symbols_bytes_at(search->table->reading, function->entry, PF_X);
    for (uint32_t at = 0; at < function->size && function->size <= code.size; at++) {
        enum operation operation = OPERATION_NONE;
        uint32_t length = 0;
        uint32_t source_place = at;
        bool receives = false;
        if (code.data[at] == CALL) {
            int64_t distance = (int32_t)go_load(code, at + 1, 4);
            length = CALL_BYTES;
            operation =
                called_operation(search, function->entry + at + length + (uint64_t)distance, &receives);
        } else if (code.data[at] == LOCK_PREFIX && atomic_length(code, at) > 0) {
            length = atomic_length(code, at);
            operation = inlined_operation(search->table, function, &source_place);
        }

        if (operation == OPERATION_WAIT || operation == OPERATION_UNLOCK) {
            add_site(search, function, operation == OPERATION_UNLOCK ? at + length : at, source_place, false);
            if (receives) {
                note_receive(search, function, at);
            }
        } else if (operation != OPERATION_NONE) {
            add_site(search, function, operation == OPERATION_START ? at + length : at,
                     own_place(search->table, function, at), true);
        } else if (code.data[at] == LOCK_PREFIX && length > 0) {
            /* An atomic operation, or an inlined Lock that the compiler attributes to the caller. */
            add_site(search, function, at, own_place(search->table, function, at), true);
        } else if (may_be_exchange(code, at) || may_call_locker(code, at)) {
            add_at_line_start(search, function, at, !may_be_exchange(code, at));
        }
    }
}

static void search_program(const struct go_table *table, void *sites)
{
    struct search search = {.table = table, .sites = sites};
    uint64_t count = go_header(table, GO_HEADER_COUNT);
    for (uint64_t slot = 0; slot < count; slot++) {
        const struct function function = function_at(table, slot);
        if (operation_of(function.name) != OPERATION_NONE && search.callee_count < CALLEES_MAX) {
            search.callees[search.callee_count].address = function.entry;
            search.callees[search.callee_count].receives = is_receive(function.name);
            search.callees[search.callee_count++].operation = operation_of(function.name);
        }
        /* A wrapper may have the same name. */
        if (strcmp(function.name, "runtime.asyncPreempt") == 0 &&
            strstr(go_file_at(table, function.record, 0), "amd64.s")) {
            search.sites->yield_address = function.entry;
        }
    }

    for (uint64_t slot = 0; slot < count && search.sites->yield_address != 0; slot++) {
        const struct function function = function_at(table, slot);
        if (symbols_is_own_go(function.name, go_file_at(table, function.record, 0))) {
            search_function(&search, &function);
        }
    }
    drop_shared_addresses(search.sites);
}

static void search_statements(struct symbols_reading *reading, void *sites)
{
    symbols_read_statements(reading, sites);
}

struct symbols_lock_sites symbols_read_lock_sites(const char *path)
{
    struct symbols_lock_sites sites = {0};
    if (symbols_is_go(path)) {
        (void)symbols_with_go_table(path, search_program, &sites);
        sites.parking = symbols_read_go_parking(path);
    } else {
        symbols_with_file(path, search_statements, &sites);
    }
    return sites;
}

static void note_table(const struct go_table *table, void *is_found)
{
    (void)table;
    *(bool *)is_found = true;
}

bool symbols_is_go(const char *path)
{
    bool is_found = false;
    (void)symbols_with_go_table(path, note_table, &is_found);
    return is_found;
}
