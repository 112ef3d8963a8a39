/* Follows writes on the members' disks.
 *
 * Each write to a file is searched, and the copies that were found are read again after each change. A fact is noted
 * whenever the state of a member's most durable copy changes. The whole disk is searched before a copy is called the last. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/text.h"
#include "sim/servers/server/trail/search.h"
#include "sim/world/disk/observer.h"
#include "sim/world/disk_paths.h"

#include <assert.h>
#include <string.h>

enum { PIECE_BYTES = 1 << 15, PATH_BYTES = 4200, SHOWN_PATH_BYTES = 48 };

/* A search for one value on one member. */
struct scope {
    const struct sim_machine *machine;
    const struct server_pattern *pattern;
    struct server_holder *holder;
};

static const struct sim_disk *disk_of(const struct scope *scope, bool is_on_volume)
{
    if (is_on_volume) {
        return sim_disk_attached_volume(scope->machine->disk);
    }
    return scope->machine->disk;
}

/* --- finding copies --- */

static bool is_same_copy(const struct server_copy *a, const struct server_copy *b)
{
    return a->is_on_volume == b->is_on_volume && a->file_number == b->file_number && a->offset == b->offset;
}

/* In a full list, the newest copy gives way. */
static void add_copy(struct server_holder *holder, struct server_copy copy)
{
    for (uint32_t slot = 0; slot < holder->copy_count; slot++) {
        if (is_same_copy(&holder->copies[slot], &copy)) {
            return;
        }
    }
    if (holder->copy_count == SERVER_COPIES_MAX) {
        holder->copy_count--;
    }
    holder->copies[holder->copy_count++] = copy;
}

static uint64_t least(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

/* Adds the copies that end after `from`, and no later than `end`. */
static void search_file(const struct scope *scope, bool is_on_volume, disk_file file, uint64_t from,
                        uint64_t end)
{
    static uint8_t piece[PIECE_BYTES + 2 * SERVER_PATTERN_MARGIN];
    const struct sim_disk *disk = disk_of(scope, is_on_volume);
    const struct sim_file_view view = sim_disk_view(disk, file);

    for (end = least(end, view.data_end); from < end; from += PIECE_BYTES) {
        uint64_t piece_end = least(from + PIECE_BYTES, end);
        uint64_t start = from - least(from, SERVER_PATTERN_MARGIN);
        const struct base_bytes bytes = {piece,
                                         least(piece_end + SERVER_PATTERN_MARGIN, view.data_end) - start};
        sim_disk_view_bytes(disk, file, start, piece, bytes.size);

        struct server_match match = server_pattern_find(scope->pattern, bytes, from - start);
        for (; match.form && start + match.end <= piece_end;
             match = server_pattern_find(scope->pattern, bytes, match.end)) {
            add_copy(scope->holder, (struct server_copy){.is_on_volume = is_on_volume,
                                                         .file = file,
                                                         .file_number = view.number,
                                                         .offset = start + match.end - match.form->size,
                                                         .form = match.form});
        }
    }
}

static void search_disks(const struct scope *scope)
{
    for (int is_on_volume = 0; is_on_volume <= 1; is_on_volume++) {
        const struct sim_disk *disk = disk_of(scope, is_on_volume);
        for (disk_file file = 1; disk && file <= sim_disk_last_file(disk); file++) {
            if (!sim_disk_view(disk, file).is_installed && sim_disk_name_of(disk, file)) {
                search_file(scope, is_on_volume, file, 0, UINT64_MAX);
            }
        }
    }
}

bool server_is_on_any_disk(const struct sim_world *world, const struct server_pattern *pattern)
{
    struct server_holder holder = {0};
    for (uint32_t member = 1; member <= world->member_count && holder.copy_count == 0; member++) {
        search_disks(&(struct scope){world->machines[member], pattern, &holder});
    }
    return holder.copy_count > 0;
}

/* --- their state --- */

/* Returns NULL if the copy's file is gone, or has no name. */
static const char *name_of(const struct scope *scope, const struct server_copy *copy)
{
    const struct sim_disk *disk = disk_of(scope, copy->is_on_volume);
    if (!disk || sim_disk_view(disk, copy->file).number != copy->file_number) {
        return NULL;
    }
    return sim_disk_name_of(disk, copy->file);
}

static enum sim_copy_state read_state(const struct scope *scope, struct server_copy *copy)
{
    const struct sim_disk *disk = disk_of(scope, copy->is_on_volume);
    uint64_t end = copy->offset + copy->form->size;
    if (!name_of(scope, copy) || end > sim_disk_view(disk, copy->file).data_end) {
        return SIM_COPY_NONE;
    }

    uint8_t bytes[SERVER_PATTERN_FORM_BYTES];
    sim_disk_view_bytes(disk, copy->file, copy->offset, bytes, copy->form->size);
    if (!server_form_matches(copy->form, bytes)) {
        return SIM_COPY_NONE;
    }

    copy->is_durable = copy->is_durable || sim_disk_range_is_durable(disk, copy->file, copy->offset, end);
    if (!copy->is_durable) {
        return SIM_COPY_UNSYNCED;
    }
    if (!sim_disk_name_is_durable(disk, copy->file)) {
        return SIM_COPY_NAME_UNSYNCED;
    }
    return SIM_COPY_SYNCED;
}

/* A long path loses its first folders. Writes "" for a file without a name. */
static void write_path(const struct scope *scope, const struct server_copy *copy, char out[SIM_LABEL_BYTES])
{
    char path[PATH_BYTES];
    path[0] = '\0';
    const char *name = name_of(scope, copy);
    if (name) {
        sim_append_disk_path(path, sizeof path, scope->machine, name, copy->is_on_volume);
    }

    const char *shown = path;
    while (strlen(shown) > SHOWN_PATH_BYTES && strchr(shown + 1, '/')) {
        shown = strchr(shown + 1, '/');
    }
    out[0] = '\0';
    sim_text_append(out, SIM_LABEL_BYTES, "%s%s", shown == path ? "" : "…", shown);
}

static void choose_best(const struct scope *scope)
{
    struct server_holder *holder = scope->holder;
    uint32_t kept_count = 0;
    holder->state = SIM_COPY_NONE;
    for (uint32_t slot = 0; slot < holder->copy_count; slot++) {
        enum sim_copy_state state = read_state(scope, &holder->copies[slot]);
        if (state > holder->state) {
            holder->state = state;
            holder->best = holder->copies[slot];
        }
        if (state != SIM_COPY_NONE) {
            holder->copies[kept_count++] = holder->copies[slot];
        }
    }
    holder->copy_count = kept_count;

    if (holder->state != SIM_COPY_NONE) {
        write_path(scope, &holder->best, holder->path);
    }
}

/* --- facts --- */

/* An effect on a disk, and the member's best copy before it. */
struct change {
    struct sim_disk_effect effect;
    bool is_on_volume;
    struct server_copy copy;
    enum sim_copy_state state;
    char path[SIM_LABEL_BYTES];
};

static bool concerns_file(const struct change *change)
{
    return change->is_on_volume == change->copy.is_on_volume && change->effect.file == change->copy.file;
}

static bool has_same_path(const struct scope *scope, const struct change *change)
{
    char path[SIM_LABEL_BYTES];
    write_path(scope, &change->copy, path);
    return strcmp(path, change->path) == 0;
}

/* A fault may have damaged the file unobserved, so the effect is blamed only if it explains the loss. */
static enum sim_fact_kind cause_of_loss(const struct scope *scope, const struct change *change)
{
    const struct sim_disk_effect *effect = &change->effect;
    if (effect->kind == SIM_DISK_LOST_POWER) {
        return has_same_path(scope, change) ? SIM_FACT_DATA_LOST : SIM_FACT_NAME_LOST;
    }
    if (!scope->machine->is_alive) {
        return SIM_FACT_MISSING;
    }

    bool covers_copy = concerns_file(change) &&
                       effect->from < change->copy.offset + change->copy.form->size &&
                       change->copy.offset < effect->end;
    if (covers_copy) {
        return effect->kind == SIM_DISK_WRITTEN ? SIM_FACT_OVERWRITTEN : SIM_FACT_TRUNCATED;
    }
    bool is_unnamed = !name_of(scope, &change->copy);
    if (is_unnamed && effect->kind == SIM_DISK_NAMED) {
        return SIM_FACT_REPLACED;
    }
    if (is_unnamed && effect->kind == SIM_DISK_REMOVED) {
        return SIM_FACT_REMOVED;
    }
    return SIM_FACT_MISSING;
}

static enum sim_fact_kind cause_of_gain(enum sim_disk_effect_kind effect)
{
    if (effect == SIM_DISK_SYNCED) {
        return SIM_FACT_SYNCED;
    }
    if (effect == SIM_DISK_LOST_POWER) {
        return SIM_FACT_SURVIVED;
    }
    if (effect == SIM_DISK_WRITTEN_BACK) {
        return SIM_FACT_WRITTEN_BACK;
    }
    return SIM_FACT_WRITTEN;
}

static void note(const struct scope *scope, struct sim_followed_write *write, enum sim_fact_kind kind,
                 const char *path)
{
    struct sim_fact fact = server_fact(scope->machine->world, kind, scope->machine->number, path);
    fact.state = scope->holder->state;
    server_add_fact(write, fact);
}

static void forget_dip(const struct scope *scope, struct sim_followed_write *write)
{
    for (uint32_t slot = write->fact_count; slot-- > 0;) {
        const struct sim_fact *fact = &write->facts[slot];
        if (fact->member == scope->machine->number && fact->kind >= SIM_FACT_WRITTEN &&
            fact->time_ns >= scope->holder->dip_ns) {
            server_remove_fact(write, slot);
        }
    }
    scope->holder->dip_state = SIM_COPY_NONE;
}

/* Only an acknowledgement and a power loss tell a synced file from one whose name is synced too. */
static enum sim_copy_state data_state(enum sim_copy_state state)
{
    return state == SIM_COPY_NAME_UNSYNCED ? SIM_COPY_SYNCED : state;
}

static void note_change(const struct scope *scope, struct sim_followed_write *write,
                        const struct change *change)
{
    struct server_holder *holder = scope->holder;
    enum sim_copy_state before = data_state(change->state);
    enum sim_copy_state after = data_state(holder->state);
    bool is_power_loss = change->effect.kind == SIM_DISK_LOST_POWER;
    bool has_moved = is_power_loss && before != SIM_COPY_NONE && !has_same_path(scope, change) &&
                     strcmp(holder->path, change->path) != 0;
    if (is_power_loss) {
        holder->dip_state = SIM_COPY_NONE;
    }

    if (after < before || has_moved) {
        note(scope, write, cause_of_loss(scope, change), change->path);
        if (has_moved && after != SIM_COPY_NONE) {
            note(scope, write, SIM_FACT_SURVIVED, holder->path);
        }
        if (!is_power_loss && holder->dip_state == SIM_COPY_NONE) {
            holder->dip_state = before;
            holder->dip_ns = scope->machine->world->now_ns;
        }
        holder->has_received = false;
    } else if (after > before && after == holder->dip_state) {
        forget_dip(scope, write);
    } else if (after > before) {
        if (before == SIM_COPY_NONE && !is_power_loss) {
            server_revise_receipt(holder, write);
        }
        note(scope, write, cause_of_gain(change->effect.kind), holder->path);
    } else if (change->effect.kind == SIM_DISK_SYNC_FAILED && after == SIM_COPY_UNSYNCED &&
               concerns_file(change) && !holder->has_failed_sync) {
        holder->has_failed_sync = true;
        note(scope, write, SIM_FACT_SYNC_FAILED, holder->path);
    }
}

static void follow(const struct scope *scope, struct sim_followed_write *write, bool is_on_volume,
                   struct sim_disk_effect effect)
{
    struct server_holder *holder = scope->holder;
    struct change change = {.effect = effect,
                            .is_on_volume = is_on_volume,
                            .copy = holder->best,
                            .state = holder->state};
    memcpy(change.path, holder->path, sizeof change.path);

    if (effect.kind == SIM_DISK_WRITTEN) {
        search_file(scope, is_on_volume, effect.file, effect.from, effect.end + SERVER_PATTERN_FORM_BYTES);
    }
    choose_best(scope);

    /* A power loss can bring back what was removed. */
    bool may_return =
        effect.kind == SIM_DISK_LOST_POWER && holder->path[0] != '\0' && holder->state == SIM_COPY_NONE;
    if (data_state(holder->state) < data_state(change.state) || may_return) {
        search_disks(scope);
        choose_best(scope);
    }
    assert((holder->state == SIM_COPY_NONE) == (holder->copy_count == 0));
    note_change(scope, write, &change);
}

static void see_effect(void *context, const struct sim_disk *disk, struct sim_disk_effect effect)
{
    const struct sim_machine *machine = context;
    const struct server_search *search = server_search_of(machine->world);
    for (uint32_t slot = 0; search && slot < SIM_TRAIL_WRITES_MAX; slot++) {
        struct server_followed *followed = search->followed[slot];
        if (followed && followed->write->is_searchable) {
            const struct scope scope = {machine, &followed->value, &followed->holders[machine->number]};
            follow(&scope, followed->write, disk != machine->disk, effect);
        }
    }
}

void server_search_observe_disks(const struct sim_world *world, bool is_on)
{
    static const struct sim_disk_observer observer = {see_effect};
    for (uint32_t member = 1; member <= world->member_count; member++) {
        sim_disk_observe(world->machines[member]->disk, is_on ? &observer : NULL);
    }
}
