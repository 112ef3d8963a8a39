/* The model of strict.h.
 *
 * The disk knows files by their paths, but a path means nothing once the rename of a directory above it is undone. So
 * each change also records its place: the directory's inode, and the name within it. A power loss turns the table of
 * paths into such entries, undoes changes there, and reads the paths back from the root. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/disk/strict_state.h"

#include "sim/base/memory.h"
#include "sim/world/disk/watcher.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

void sim_disk_set_strict(struct sim_disk *disk, bool is_strict)
{
    if (is_strict != (disk->strict != NULL)) {
        sim_disk_names_commit(disk, disk->name_change_next);
        free(disk->strict);
        disk->strict = is_strict ? sim_allocate(sizeof *disk->strict) : NULL;
    }
}

void sim_disk_limit_to_linux(struct sim_disk *disk, bool is_limited)
{
    if (disk->strict) {
        disk->strict->is_limited_to_linux = is_limited;
    }
}

struct disk_place sim_disk_place_of(const struct sim_disk *disk, const char *name)
{
    char path[DISK_NAME_MAX];
    (void)snprintf(path, sizeof path, "%s", name);
    for (char *slash; (slash = strrchr(path, '/'));) {
        *slash = '\0';
        uint32_t directory = sim_disk_name_find(disk, path);
        if (directory != DISK_NO_SLOT) {
            return (struct disk_place){directory, (uint32_t)(slash - path) + 1};
        }
    }
    return (struct disk_place){DISK_NO_SLOT, 0};
}

/* --- dependencies --- */

static const char *old_name(const struct disk_name_change *change)
{
    return change->name + change->from_place.name_at;
}

static const char *new_name(const struct disk_name_change *change)
{
    return change->kind == DISK_NAME_RENAME ? change->to + change->to_place.name_at : old_name(change);
}

bool sim_disk_change_is_in(const struct disk_name_change *change, uint32_t directory)
{
    /* The directories of an image have no inode here, so a sync of any of them stands for all. */
    if (directory == DISK_NO_SLOT && (strchr(old_name(change), '/') || strchr(new_name(change), '/'))) {
        return true;
    }
    return change->from_place.directory == directory || change->to_place.directory == directory;
}

static bool touches(const struct disk_name_change *change, uint32_t directory, const char *name)
{
    return (change->from_place.directory == directory && strcmp(old_name(change), name) == 0) ||
           (change->to_place.directory == directory && strcmp(new_name(change), name) == 0);
}

static bool depends_on(const struct sim_disk *disk, const struct disk_name_change *later,
                       const struct disk_name_change *earlier)
{
    uint32_t removed = later->kind == DISK_NAME_REMOVE ? later->inode : later->replaced;
    if (removed != DISK_NO_SLOT && sim_disk_change_is_in(earlier, removed)) {
        return true; /* Only an empty directory can go. */
    }
    if (later->from_place.directory != later->to_place.directory &&
        S_ISDIR(disk->inodes[earlier->inode].attributes.mode)) {
        return true; /* A move into a directory that cannot be reached would lose both names. */
    }
    return later->inode == earlier->inode || touches(earlier, later->from_place.directory, old_name(later)) ||
           touches(earlier, later->to_place.directory, new_name(later));
}

void sim_disk_mark_dependencies(const struct sim_disk *disk, bool *is_marked)
{
    const struct disk_name_change *changes = disk->name_changes;
    for (uint32_t later = disk->name_change_count; later-- > 0;) {
        for (uint32_t slot = 0; is_marked[later] && slot < later; slot++) {
            is_marked[slot] = is_marked[slot] || depends_on(disk, &changes[later], &changes[slot]);
        }
    }
}

/* --- syncs --- */

static void commit_marked(struct sim_disk *disk, const bool *is_marked)
{
    uint32_t count = 0;
    for (uint32_t slot = 0; slot < disk->name_change_count; slot++) {
        const struct disk_name_change *change = &disk->name_changes[slot];
        if (!is_marked[slot]) {
            disk->name_changes[count++] = *change;
            continue;
        }
        sim_disk_inode_drop(disk, change->inode);
        if (change->replaced != DISK_NO_SLOT) {
            sim_disk_inode_drop(disk, change->replaced);
        }
    }
    disk->name_change_count = count;
}

void sim_disk_strict_synced(struct sim_disk *disk, const struct disk_operation *sync)
{
    sim_disk_systems_see_sync(disk, sync);
    if (sync->kind != DISK_OPERATION_SYNC_DIRECTORY) {
        return;
    }
    bool *is_synced = sim_allocate(disk->name_change_count + 1);
    for (uint32_t slot = 0; slot < disk->name_change_count; slot++) {
        const struct disk_name_change *change = &disk->name_changes[slot];
        is_synced[slot] = change->number < sync->journal_end && sim_disk_change_is_in(change, sync->inode);
    }
    sim_disk_mark_dependencies(disk, is_synced);
    commit_marked(disk, is_synced);
    free(is_synced);
}

void sim_disk_forgive_names(struct sim_disk *disk)
{
    if (!disk->strict) {
        return;
    }
    bool *is_synced = sim_allocate(disk->name_change_count + 1);
    for (uint32_t slot = 0; slot < disk->name_change_count; slot++) {
        is_synced[slot] = disk->name_changes[slot].is_in_btrfs_log; /* The usual model has btrfs's rule. */
    }
    commit_marked(disk, is_synced);
    free(is_synced);
}

/* --- power loss --- */

struct entry {
    uint32_t directory;
    const char *name; /* Borrowed from the table of paths, or from a change. */
    uint32_t inode;   /* DISK_NO_SLOT once it is removed. */
};

struct tree {
    struct sim_disk *disk;
    struct entry *entries;
    uint32_t entry_count;
    struct disk_name *paths;
    uint32_t path_count;
};

static void set_entry(struct tree *tree, uint32_t directory, const char *name, uint32_t inode)
{
    for (struct entry *entry = tree->entries; entry < tree->entries + tree->entry_count; entry++) {
        if (entry->directory == directory && strcmp(entry->name, name) == 0) {
            entry->inode = inode;
            return;
        }
    }
    tree->entries[tree->entry_count++] = (struct entry){directory, name, inode};
}

static void undo(struct tree *tree, const struct disk_name_change *change)
{
    set_entry(tree, change->to_place.directory, new_name(change), change->replaced);
    if (change->kind != DISK_NAME_CREATE) {
        set_entry(tree, change->from_place.directory, old_name(change), change->inode);
    }
}

/* Returns false if a path is too long. */
static bool add_paths(struct tree *tree, uint32_t directory, const char *prefix)
{
    for (const struct entry *entry = tree->entries; entry < tree->entries + tree->entry_count; entry++) {
        if (entry->directory != directory || entry->inode == DISK_NO_SLOT) {
            continue;
        }
        char path[DISK_NAME_MAX];
        if (snprintf(path, sizeof path, "%s%s%s", prefix, prefix[0] != '\0' ? "/" : "", entry->name) >=
            DISK_NAME_MAX) {
            return false;
        }
        assert(tree->path_count < tree->entry_count); /* A directory has only one name. */
        tree->paths[tree->path_count++] =
            (struct disk_name){sim_disk_path_intern(tree->disk, path), entry->inode};
    }
    return true;
}

static bool build_tree(struct tree *tree, const struct sim_disk *disk, const bool *is_kept)
{
    for (const struct disk_name *path = disk->names; tree->entry_count < disk->name_count; path++) {
        struct disk_place place = sim_disk_place_of(disk, path->text);
        tree->entries[tree->entry_count++] =
            (struct entry){place.directory, path->text + place.name_at, path->inode};
    }
    for (uint32_t slot = disk->name_change_count; slot-- > 0;) {
        if (!is_kept[slot]) {
            undo(tree, &disk->name_changes[slot]);
        }
    }
    bool fits = add_paths(tree, DISK_NO_SLOT, "");
    for (uint32_t slot = 0; fits && slot < tree->path_count; slot++) {
        fits = add_paths(tree, tree->paths[slot].inode, tree->paths[slot].text);
    }
    return fits;
}

static void replace_names(struct sim_disk *disk, const struct tree *tree)
{
    for (uint32_t slot = 0; slot < tree->path_count; slot++) {
        sim_disk_inode_keep(disk, tree->paths[slot].inode);
    }
    uint32_t directory_count = disk->directory_count; /* An empty directory must still be listed. */
    sim_disk_names_clear(disk);
    disk->directory_count = directory_count;
    for (uint32_t slot = 0; slot < tree->path_count; slot++) {
        sim_disk_name_put(disk, tree->paths[slot].text, tree->paths[slot].inode);
        sim_disk_inode_drop(disk, tree->paths[slot].inode);
    }
}

/* Independent coins would nearly always lose a directory near the root, and so hide all else. */
enum style { LOSES_ANY, LOSES_ONE, LOSES_AS_EXT4, STYLE_COUNT };

/* Returns the number before which truncations survive. */
static uint64_t choose(const struct sim_disk *disk, struct sim_random *random, bool *is_kept)
{
    const struct disk_name_change *changes = disk->name_changes;
    bool is_ext4 = disk->watcher && disk->watcher->keep == SIM_KEEP_AS_EXT4;
    uint64_t style = is_ext4 ? LOSES_AS_EXT4 : sim_random_below(random, STYLE_COUNT);
    uint64_t victim = sim_random_below(random, (uint64_t)disk->name_change_count + 1);
    uint64_t first = disk->journal_committed;
    if (style == LOSES_AS_EXT4 && disk->strict->ext4_end > first) {
        first = disk->strict->ext4_end;
    }
    uint64_t end = is_ext4 ? first : sim_random_between(random, first, disk->name_change_next);
    for (uint32_t slot = 0; slot < disk->name_change_count; slot++) {
        const bool by_style[STYLE_COUNT] = {[LOSES_ANY] = sim_random_below(random, 2) == 0,
                                            [LOSES_ONE] = slot != victim,
                                            [LOSES_AS_EXT4] = changes[slot].number < end};
        is_kept[slot] = sim_disk_choose_names(disk, by_style[style], false, true);
        for (uint32_t earlier = 0; is_kept[slot] && earlier < slot; earlier++) {
            is_kept[slot] = is_kept[earlier] || !depends_on(disk, &changes[slot], &changes[earlier]);
        }
    }
    return sim_disk_choose_names(disk, end, disk->journal_committed, disk->name_change_next);
}

void sim_disk_strict_lose(struct sim_disk *disk, struct sim_random *random)
{
    size_t capacity = disk->name_count + 2 * (size_t)disk->name_change_count + 1;
    struct tree tree = {.disk = disk,
                        .entries = sim_allocate(capacity * sizeof *tree.entries),
                        .paths = sim_allocate(capacity * sizeof *tree.paths)};
    bool *is_kept = sim_allocate(disk->name_change_count + 1);
    uint64_t truncation_end = choose(disk, random, is_kept);
    if (disk->strict->is_limited_to_linux) {
        sim_disk_systems_limit_loss(disk, is_kept, &truncation_end);
    }
    if (build_tree(&tree, disk, is_kept)) {
        sim_disk_systems_see_loss(disk, is_kept, truncation_end);
        replace_names(disk, &tree);
        sim_disk_names_commit(disk, truncation_end);
    } else { /* The disk cannot hold that outcome, and keeping everything is another legal one. */
        sim_disk_names_commit(disk, disk->name_change_next);
    }
    assert(disk->name_change_count == 0);
    free(is_kept);
    free(tree.paths);
    free(tree.entries);
}
