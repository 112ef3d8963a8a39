-- The known bugs of etcd. The releases are those of etcd's changelogs. After a change, regenerate the table in
-- ../README.md by running tests/script/catalogue/table.sh with REWRITE=1.
local causes, damage = require "causes", require "causes.damage"

local ISSUES = "https://github.com/etcd-io/etcd/issues/"
local RAFT_ISSUES = "https://github.com/etcd-io/raft/issues/"
local GROVE = "https://github.com/mit-pdos/etcd-grove"
local ADVISORIES = "https://github.com/etcd-io/etcd/security/advisories/"
local SHORTCUT = { "3.4.34", "3.5.16" } -- #18428
local EARLY, DENIED = "lease: lease ended early", "lease: lease denied in an old term"
local TOO_SHORT, TOO_LONG = "lease: remaining time too short", "lease: remaining time too long"
local REVIVED = "lease: lease renewed after its revocation in an old term"
local UNPERMITTED = "permission: access without permission"
local NO_SNAPSHOT = "assertion: *snapshot file doesn't exist*"
-- What a watch delivers after a missing event decides the symptom: a later revision, the rest of the same one, a
-- progress notification, or nothing.
local MISSING_EVENT = {
  "watch: missed event", "watch: incomplete revision", "watch: progress notification overtook an event",
  "watch: watch stalled",
}
local LEASE, WATCH, MEMBER, CLUSTER = { "lease" }, { "watch" }, { "member" }, { "cluster" }
local MEMBER_OR_CLUSTER = { "member", "cluster" }

---@param name string
---@return string
local function report(name) return "reports/" .. name .. ".md" end

local bugs = {
  version_in_log = 'etcd[- ][vV]ersion"?: ?"?(%d+%.%d+%.%d+)',
  -- The fuzzer's expectations that rely on no lease, watch or permission.
  independent = {
    "expect: *a healthy cluster accepts a valid*", "expect: *a healed cluster removes a member*",
    "expect: *healthy members raise no alarm*", "expect: *a member recovers the alarms*",
    "expect: *one follower cannot depose a healthy leader*", "expect: *the hash of a revision*",
    "expect: *a member deletes its old snapshots*", "expect: *a leader releases the entries before its snapshot*",
    "expect: *etcd refuses a read of a*", "expect: *etcd refuses * during a * alarm*",
  },
  {
    id = "#10563", title = "The last voter never leads if it misses the commit of the leader's removal",
    symptoms = { "expect: *the last voter leads*" },
    scopes = CLUSTER, cause = causes.stranded_voter, reproductions = { "10563-stranded-voter.lua" },
  },
  {
    id = "#12291", title = "A lease outlives its TTL after the clock steps back", fixed = { "3.5.0" },
    symptoms = { "lease: lease did not expire" }, cause = causes.wall_clock_lease,
    reproductions = { "12291-wall-clock-lease.lua" },
  },
  {
    id = "#14370", title = "A single member loses an acknowledged write", fixed = { "3.4.21", "3.5.5" },
    symptoms = { "durability: acknowledged write lost" }, reproductions = { "14370-lost-write.lua" },
    breaks = { "several.at-once" },
  },
  {
    id = "#15220", title = "A progress notification overtakes events", fixed = { "3.4.25", "3.5.8" },
    symptoms = { "watch: progress notification overtook an event", "watch: current watch canceled" },
    cause = causes.requested_progress, reproductions = { "15220-early-progress.lua", "15220-canceled-watch.lua" },
    detection = "3.4.23",
  },
  {
    id = "#15247", title = "A deposed leader renews and revokes leases", fixed = { "3.4.31", "3.5.13" },
    symptoms = { EARLY, DENIED, TOO_SHORT, REVIVED }, cause = causes.no_leadership_check,
    reproductions = { "15247-revoked-lease.lua" },
    breaks = { "leader.lease-kept" },
    detection = "3.4.23",
  },
  {
    id = "#15271", title = "A watch repeats events after a snapshot", fixed = { "3.4.25", "3.5.8" },
    symptoms = { "watch: event repeated or out of order" }, cause = causes.watch_after_snapshot,
    reproductions = { "15271-repeated-events.lua" },
    detection = "3.4.23",
  },
  {
    -- From 3.6 on, the member that replies waits for its own Raft, which does not cover the leader's.
    id = "#15528", title = "The leader ignores a change of membership that follows an acknowledged one",
    symptoms = { "expect: *a healthy cluster accepts a valid*" }, cause = causes.change_before_advance,
  },
  {
    id = "#17529", title = "A slow watch skips events", fixed = { "3.4.31", "3.5.13" },
    symptoms = MISSING_EVENT, cause = causes.compaction_overtakes_watch,
    reproductions = { "17529-starved-watch.lua" },
    detection = "3.4.23",
  },
  {
    id = "#17642", title = "A lease lookup during a change of leader returns 292 years", fixed = { "3.4.32", "3.5.14" },
    symptoms = { TOO_LONG }, cause = causes.lookup_without_countdown,
    reproductions = { "17642-lookup-during-election.lua" },
    detection = "3.4.23",
  },
  {
    id = "#17780", title = "The revision decreases after an interrupted compaction", fixed = { "3.4.32", "3.5.14" },
    symptoms = { "monotone: revision decreased" },
    scopes = MEMBER_OR_CLUSTER, cause = causes.compaction_loses_revision,
    reproductions = { "17780-revision-decreases.lua", "17780-by-snapshot.lua" },
    breaks = { "partition.heal" },
    detection = "3.4.23",
  },
  {
    id = "#18055", title = "A member panics when it receives two snapshots in quick succession",
    symptoms = { "assertion: *failed to open snapshot backend*", "assertion: *file doesn't exist*applySnapshot]" },
    scopes = MEMBER, cause = damage.crash(causes.two_snapshots), reproductions = { "18055-two-snapshots.lua" },
    breaks = { "partition.heal" },
    detection = "3.4.23",
  },
  {
    id = "#18089", title = "A watch misses a deletion at the compaction revision", fixed = { "3.4.34", "3.5.16" },
    symptoms = MISSING_EVENT, cause = causes.compacted_delete,
    reproductions = { "18089-missed-delete.lua" },
    detection = "3.4.23",
  },
  {
    id = "#18667", title = "Members disagree about a transaction that reads at a revision", fixed = { "3.7.0" },
    symptoms = {
      "history: rejected write applied", "history: revision without a write",
      "history: write applied at another revision", "history: stale read",
    },
    scopes = { "key", "cluster" }, cause = causes.diverging_transaction, reproductions = { "18667-diverging-txn.lua" },
    detection = "3.5.30",
  },
  {
    id = "#18810", title = "A member panics after a failed defragmentation", fixed = { "3.4.35", "3.5.17" },
    symptoms = { "assertion: *nil pointer dereference [at bbolt.*" }, cause = causes.failed_defragmentation,
    reproductions = { "18810-defrag-panic.lua" },
  },
  {
    id = "#19179", title = "A watch misses a deletion after a crash during its compaction",
    fixed = { "3.4.36", "3.5.18" },
    symptoms = MISSING_EVENT, cause = causes.compacted_delete_after_crash,
    reproductions = { "19179-missed-delete-after-crash.lua" },
    detection = "3.4.23",
  },
  {
    id = "#19296", title = "A watch through the gRPC proxy stalls after a member has refused its expired token",
    symptoms = { "watch: watch stalled" },
    scopes = WATCH, cause = causes.refusal_hidden_by_proxy, reproductions = { "19296-proxy-watch.lua" },
  },
  {
    id = "#20221", title = "A watch gets events before its start", fixed = { "3.4.38", "3.5.22", "3.6.2" },
    symptoms = { "watch: unrequested event" },
    scopes = WATCH, cause = damage.watch(causes.future_watch_after_snapshot),
    reproductions = { "20221-future-watch.lua" },
    detection = "3.4.23",
  },
  {
    id = "#20271", title = "A defragmentation undoes a snapshot", fixed = { "3.4.38", "3.5.23", "3.6.5" },
    symptoms = { "durability: acknowledged write lost", NO_SNAPSHOT },
    scopes = MEMBER_OR_CLUSTER, cause = causes.defragmentation_during_snapshot,
    reproductions = { "20271-defrag-during-snapshot.lua" },
    breaks = { "several.at-once", "partition.heal" },
    detection = "3.4.23",
  },
  {
    id = "#20418", title = "A resumed leader serves a stale read", since = { "3.4.20" },
    fixed = { "3.4.42", "3.5.28", "3.6.9" },
    symptoms = { "history: stale read", "commit: stale read index", "commit: read index without a quorum" },
    cause = causes.late_read_confirmation, reproductions = { "20418-stale-read.lua" },
    detection = "3.4.23",
  },
  {
    id = "#20709", title = "A watch from revision -1 makes other watches miss events",
    fixed = { "3.4.38", "3.5.24", "3.6.6" }, symptoms = MISSING_EVENT,
    cause = causes.negative_watch, reproductions = { "20709-negative-watch.lua" },
    detection = "3.4.23",
  },
  {
    id = "#20874", title = "A follower cannot promote a learner if authentication is enabled",
    fixed = { "3.5.28", "3.6.6" }, symptoms = { "expect: *a healthy cluster accepts a valid promotion*" },
    cause = causes.promotion_without_token, reproductions = { "20874-promotion-with-auth.lua" },
    detection = "3.4.23",
  },
  {
    id = "#20893", title = "A forced cluster keeps a learner", fixed = { "3.5.25", "3.6.6" },
    symptoms = { "configuration: member survived a forced restart" },
    scopes = CLUSTER, cause = causes.learner_in_forced_snapshot, reproductions = { "20893-forced-learner.lua" },
    detection = "3.4.23",
  },
  {
    id = "#21681", title = "A transaction returns a previous value that the user may not read",
    fixed = { "3.4.44", "3.5.30", "3.6.11" }, symptoms = { UNPERMITTED }, cause = causes.previous_value_in_transaction,
    reproductions = { "21681-previous-value-permission.lua" },
  },
  {
    id = "#21694", title = "An update lists a learner as a voter", fixed = { "3.5.31", "3.6.12" },
    symptoms = { "configuration: unrequested promotion took effect" },
    scopes = MEMBER, cause = causes.updated_learner, reproductions = { "21694-updated-learner.lua" },
    detection = "3.5.30",
  },
  {
    id = "#21845", title = "A grant does not reduce a permission if another one starts at the same key",
    symptoms = { UNPERMITTED }, cause = causes.permission_not_reduced,
    reproductions = { "21845-permission-not-reduced.lua" },
    detection = "3.4.23",
  },
  {
    id = "#21966", title = "A status request makes a removed member panic",
    symptoms = { "assertion: *failed to find local ID*" },
    scopes = MEMBER, cause = damage.crash(causes.status_of_removed_member),
    reproductions = { "21966-status-panic.lua" },
    detection = "3.5.30",
  },
  {
    id = "#22209", title = "A keys-only read omits the lease", since = { "3.7.0" },
    symptoms = { "history: keys-only read omits the lease" }, cause = causes.keys_only_read,
    reproductions = { "22209-keys-only-lease.lua" },
    detection = "3.7.1",
  },
  {
    id = "#22340", title = "A member cannot start after a power loss, if its file system reorders directory changes",
    symptoms = { NO_SNAPSHOT },
    scopes = MEMBER, cause = causes.lost_snapshot_file, reproductions = { "22340-lost-snapshot-file.lua" },
    detection = "3.4.23",
  },
  {
    id = "#22376", title = "A compaction loses a key that one transaction deleted and put",
    symptoms = { "durability: acknowledged write lost", "assertion: *range failed to find revision pair*" },
    scopes = { "key", "member" }, cause = causes.recreated_key_compacted,
    reproductions = { "22376-recreated-key-lost.lua" },
    detection = "3.7.1",
  },
  {
    -- The fix is etcd's commit b7ad746bf, which keeps the permission check when an alarm is raised.
    id = "#22386", title = "A member checks no write permission while a space alarm is active", fixed = { "3.6.0" },
    symptoms = { UNPERMITTED }, cause = causes.write_during_alarm, reproductions = { "22386-delete-during-alarm.lua" },
    detection = "3.5.30",
  },
  {
    id = "#22442", title = "A leader is elected without committed entries",
    symptoms = {
      "completeness: leader lacks a committed entry", "vote: vote for a stale log", "commit: conflicting commits",
      "log-matching: entry without its predecessor",
    },
    cause = causes.truncated_entries_return,
    reproductions = { "22442-truncated-entries-return.lua" },
    breaks = { "leader.uncommitted", "several.at-once" },
  },
  {
    id = "#22516", title = "A member refuses every write after it has caught up by snapshot",
    symptoms = { "progress: a healthy cluster keeps failing a request", "progress: *no write has succeeded*" },
    cause = causes.refusal_after_snapshot, reproductions = { "22516-refused-after-snapshot.lua" },
    breaks = { "partition.heal" },
  },
  {
    -- The release is inferred: until 3.5, a sole voter commits its first entry in the step that elects it.
    id = "raft#533", title = "The last voter serves a stale read after the leader's removal", since = { "3.6.0" },
    link = report "sole-voter-read", symptoms = { "history: stale read" },
    scopes = MEMBER, cause = causes.read_before_first_commit, reproductions = { "533-sole-voter-read.lua" },
    detection = "3.7.1",
  },
  {
    id = "raft#558", title = "After a torn write, a minority elects a second leader", link = RAFT_ISSUES .. "558",
    symptoms = { "configuration: campaign two changes behind" },
    scopes = CLUSTER, cause = causes.torn_commit_index, reproductions = { "558-torn-commit.lua" },
    breaks = { "partition.minority-side", "several.at-once" },
    detection = "3.5.30",
  },
  {
    id = "GHSA-rfx7-8w68-q57q", title = "A nested transaction skips the permission check",
    fixed = { "3.4.42", "3.5.28", "3.6.9" }, symptoms = { UNPERMITTED }, cause = causes.nested_transaction,
    reproductions = { "nested-transaction-permission.lua" },
    detection = "3.4.23",
  },
  {
    id = "GHSA-xg4h-6gfc-h4m8", title = "A watch reaches beyond the user's permission",
    fixed = { "3.5.33", "3.6.14", "3.7.1" }, symptoms = { UNPERMITTED }, cause = causes.open_ended_watch,
    reproductions = { "watch-beyond-permission.lua" },
    detection = "3.5.30",
  },
  {
    id = "auth-during-snapshot", title = "A permission check panics while a member installs a snapshot",
    link = report "auth-during-snapshot",
    symptoms = { "assertion: *nil pointer dereference [at bbolt.*", "assertion: *tx closed [at bbolt.*" },
    scopes = MEMBER, cause = damage.crash(causes.permission_check_during_snapshot),
    reproductions = { "auth-during-snapshot.lua" },
    breaks = { "partition.heal" },
    detection = "3.5.30",
  },
  {
    id = "checkpoint-after-renewal", title = "A lease checkpoint undoes a renewal",
    link = report "checkpoint-after-renewal", symptoms = { TOO_SHORT },
    scopes = LEASE, cause = causes.lost_renewal(causes.checkpoint_after_renewal),
    reproductions = { "checkpoint-after-renewal.lua" },
    breaks = { "leader.lease-kept" },
  },
  {
    -- The fix is etcd's commit fd77b2700, which persists checkpoints. Before 3.6.0 it needs a flag (7d10899d7).
    id = "checkpoint-forgotten", title = "A restarted leader renews a lease without clearing its checkpoint",
    link = report "checkpoint-after-renewal", fixed = { "3.6.0" }, symptoms = { TOO_SHORT },
    scopes = LEASE, cause = causes.lost_renewal(causes.checkpoint_forgotten),
    reproductions = { "checkpoint-forgotten.lua" },
    breaks = { "leader.lease-kept" },
  },
  {
    id = "compaction-at-zero", title = "A compaction at revision 0 causes a corruption alarm, and writes stop",
    since = { "3.5.5" }, link = report "compaction-at-zero",
    symptoms = { "expect: *healthy members raise no alarm*", "expect: *members agree on their hashes*" },
    scopes = CLUSTER, cause = causes.cached_hash_of_revision_zero, reproductions = { "compaction-at-zero.lua" },
    detection = "3.5.30",
  },
  {
    id = "compaction-before-start", title = "Automatic compaction panics during the initial corruption check",
    link = report "compaction-before-start",
    symptoms = { "assertion: *nil pointer dereference [at *processInternalRaftRequestOnce]" },
    scopes = MEMBER, cause = damage.crash(causes.compaction_before_start),
    reproductions = { "compaction-before-start.lua" },
    detection = "3.7.1",
  },
  {
    id = "compare-only", title = "An isolated member answers a transaction that only compares", link = GROVE,
    symptoms = { "history: stale read in a transaction that only compares" },
    cause = causes.comparison_without_quorum, reproductions = { "compare-only.lua" },
    breaks = { "partition.minority-side" },
    detection = "3.4.23",
  },
  {
    id = "current-watch", title = "A snapshot cancels a watch that has missed nothing", link = GROVE,
    symptoms = { "watch: current watch canceled" }, cause = causes.watch_canceled_by_snapshot,
    reproductions = { "current-watch.lua" },
    detection = "3.4.23",
  },
  {
    id = "denied-lease", title = "A deposed leader reports a live lease as expired", since = SHORTCUT,
    link = report "leadership-shortcut", symptoms = { DENIED }, cause = causes.denied_lease,
    reproductions = { "denied-lease.lua" },
    breaks = { "leader.lease-kept" },
    detection = "3.5.30",
  },
  {
    id = "dropped-change", title = "A dropped membership change extends every lease",
    link = report "dropped-change", symptoms = { TOO_LONG, "lease: lease did not expire" },
    cause = causes.dropped_change,
    reproductions = { "dropped-change.lua" },
  },
  {
    id = "removed-leader", title = "A removed leader serves a stale read if one voter remains (raft#534)",
    link = report "removed-leader", symptoms = { "history: stale read", "commit: read index without a quorum" },
    scopes = MEMBER, cause = causes.read_on_removed_leader, reproductions = { "removed-leader.lua" },
    detection = "3.4.23",
  },
  {
    id = "empty-alarm", title = "An alarm without a type and a member makes all members exit", fixed = { "3.5.0" },
    link = "https://github.com/etcd-io/etcd/commit/ae194c147024466f729cbcc2bf035d224fe3a198",
    symptoms = { "assertion: *key required*" }, cause = causes.empty_alarm, reproductions = { "empty-alarm.lua" },
    detection = "3.4.23",
  },
  {
    id = "empty-key-permission", title = "A permission for a range from the empty key grants nothing",
    not_seen = { "3.5.30" }, symptoms = { "permission: granted access denied" }, cause = causes.range_from_empty_key,
    reproductions = { "empty-key-permission.lua" },
  },
  {
    id = "false-corruption-alarm", title = "The corruption check accuses healthy members, and writes stop",
    link = report "false-corruption-alarm",
    symptoms = { "expect: *healthy members raise no alarm*", "assertion: *found data inconsistency with peers*" },
    scopes = MEMBER_OR_CLUSTER, cause = causes.hash_of_empty_store,
    reproductions = {
      "false-corruption-alarm.lua", "false-corruption-after-compaction.lua", "false-corruption-at-start.lua",
    },
    detection = "3.7.1",
  },
  {
    id = "forced-cluster", title = "A member that joins a forced cluster lacks an acknowledged write",
    link = "https://github.com/etcd-io/etcd/pull/20055", fixed = { "3.5.22", "3.6.1" },
    symptoms = { "monotone: revision decreased" },
    scopes = CLUSTER, cause = causes.forced_cluster,
    reproductions = { "forced-cluster-diverges.lua" },
    breaks = { "majority.disaster" },
  },
  {
    -- 3.7 starts Raft with the members in its database, instead of those in its log.
    id = "forgotten-removal", title = "A restart undoes an acknowledged removal, and no leader is elected again",
    link = report "forgotten-removal", not_seen = { "3.7.1" },
    symptoms = { "progress: *there is no leader*", "expect: *a quorum that restarts after a removal elects a leader*" },
    scopes = CLUSTER, cause = causes.forgotten_removal, reproductions = { "forgotten-removal.lua" },
    breaks = { "majority.recovers" },
    detection = "3.5.30",
  },
  {
    id = "former-id", title = "A member that is added again takes its former id from a peer that applies late",
    link = report "former-id", symptoms = { "assertion: *tocommit* is out of range*" },
    scopes = MEMBER, cause = causes.former_id, reproductions = { "former-id.lua" },
  },
  {
    id = "invalid-peer-url", title = "An update with an invalid peer URL makes the other members panic",
    link = report "invalid-peer-url", symptoms = { "assertion: *ewURLs*" }, cause = causes.invalid_peer_url,
    reproductions = { "invalid-peer-url.lua" },
    detection = "3.4.23",
  },
  {
    -- The release is inferred: its request for a peer's version has a timeout.
    id = "joint-start", title = "Two new members that start together wait for each other for ever", fixed = { "3.6.0" },
    link = report "joint-start", symptoms = { "progress: *never finished its start" }, cause = causes.joint_start,
    reproductions = { "joint-start.lua" },
  },
  {
    id = "lease-before-apply", title = "A member reports a lease as expired before it has applied the grant",
    link = report "lease-before-apply", symptoms = { EARLY }, cause = causes.lookup_before_commit,
    reproductions = { "lease-before-apply.lua" },
    breaks = { "leader.lease-kept" },
  },
  {
    -- The release is inferred: 3.5 saves its consistent index with every commit.
    id = "lost-database-rename", title = "A member serves its old data after a power loss has undone a snapshot",
    since = { "3.5.0" }, link = report "lost-database-rename", symptoms = { "durability: acknowledged write lost" },
    scopes = MEMBER_OR_CLUSTER, cause = causes.lost_database_rename, reproductions = { "lost-database-rename.lua" },
    breaks = { "several.at-once" },
  },
  {
    id = "misdirected-renewals", title = "A follower keeps forwarding renewals to a wrong address of the leader",
    link = report "misdirected-renewals", symptoms = { "progress: *serves no lease*" },
    cause = causes.misdirected_renewals, reproductions = { "misdirected-renewals.lua" },
  },
  {
    id = "previous-value-race", title = "A watch's first events lack their previous values",
    link = report "previous-value-race", symptoms = { "watch: previous value missing" },
    cause = causes.event_before_watch_options, reproductions = { "previous-value-race.lua" },
    detection = "3.4.23",
  },
  {
    id = "promotion-after-demotion", title = "A former leader keeps revoking leases that its successor renews",
    since = SHORTCUT, link = report "promotion-after-demotion", symptoms = { EARLY },
    scopes = LEASE, cause = causes.revoked_lease(causes.promotion_after_demotion),
    reproductions = { "promotion-after-demotion.lua" },
    breaks = { "leader.lease-kept" },
  },
  {
    id = "proxy-renewal", title = "The gRPC proxy acknowledges a renewal with the reply to an earlier one",
    link = report "proxy-renewal", symptoms = { EARLY },
    scopes = LEASE, cause = causes.lost_renewal(causes.proxy_repeats_renewal), reproductions = { "proxy-renewal.lua" },
  },
  {
    id = "queued-progress", title = "A queued progress notification reaches a later watch before its events",
    since = { "3.4.25", "3.5.8" }, symptoms = { "watch: progress notification overtook an event" },
    scopes = WATCH, cause = damage.watch(causes.progress_before_creation), reproductions = { "queued-progress.lua" },
  },
  {
    id = "queued-revocations", title = "A deposed leader revokes renewed leases", since = SHORTCUT,
    link = report "queued-revocations", symptoms = { EARLY },
    scopes = LEASE, cause = causes.revoked_lease(causes.queued_revocations),
    reproductions = { "queued-revocations.lua" },
    breaks = { "leader.lease-kept" },
  },
  {
    id = "rejected-update", title = "A rejected member update takes effect after a restart", since = { "3.7.0" },
    link = report "rejected-update", symptoms = { "configuration: rejected URL update took effect" },
    cause = causes.rejected_update_replayed, reproductions = { "rejected-update-replayed.lua" },
    detection = "3.7.1",
  },
  {
    -- No changelog lists a fix. 3.5 saves its consistent index with every commit.
    id = "rejected-write", title = "A restart applies a write that a space alarm rejected", not_seen = { "3.5.16" },
    symptoms = { "history: stale read" },
    scopes = CLUSTER, cause = causes.rejected_write_replayed, reproductions = { "rejected-write-replayed.lua" },
    detection = "3.4.23",
  },
  {
    id = "renewal-behind-checkpoint", title = "A lease expires while its renewal waits for a checkpoint",
    link = report "renewal-behind-checkpoint", symptoms = { EARLY }, cause = causes.renewal_behind_checkpoint,
    reproductions = { "renewal-behind-checkpoint.lua" },
    detection = "3.7.1",
  },
  {
    id = "renewal-by-deposed-leader", title = "A deposed leader acknowledges a renewal that is lost", since = SHORTCUT,
    link = report "leadership-shortcut", symptoms = { EARLY, TOO_SHORT, REVIVED },
    scopes = LEASE, cause = causes.lost_renewal(causes.renewal_by_deposed_leader),
    reproductions = { "renewal-by-deposed-leader.lua" },
    breaks = { "leader.lease-kept" },
  },
  {
    -- Pull request #20590 has narrowed the window: it no longer includes the time after the revocation.
    id = "renewal-during-expiry", title = "A renewal is acknowledged although its lease expired meanwhile",
    link = report "renewal-behind-checkpoint", symptoms = { EARLY }, cause = causes.renewal_during_expiry,
    reproductions = { "renewal-during-expiry.lua" },
    detection = "3.5.30",
  },
  {
    id = "read-without-logger", title = "A read makes a member panic if Raft does not take it in time",
    since = { "3.4.20" }, fixed = { "3.5.0" },
    symptoms = { "assertion: *nil pointer dereference [at etcdserver.(*EtcdServer).sendReadIndex]" },
    cause = causes.warning_without_logger,
  },
  {
    id = "request-after-close", title = "A request makes a member panic while it shuts down",
    link = report "request-after-close",
    symptoms = {
      "assertion: *nil pointer dereference [at bbolt.*", "assertion: *tx closed [at bbolt.*",
      "assertion: *database not open*",
    },
    scopes = MEMBER, cause = damage.crash(causes.request_after_close), reproductions = { "request-after-close.lua" },
  },
  {
    -- PromoteMember retries a forwarded promotion, and returns the error of its last attempt.
    id = "retried-promotion", title = "A promotion takes effect although it fails",
    symptoms = { "configuration: rejected promotion took effect" }, cause = causes.retried_promotion,
  },
  {
    id = "revocation-after-reelection", title = "A stalled leader is elected again, and revokes a renewed lease",
    since = { "3.4.31", "3.5.13" }, link = report "revocation-after-reelection", symptoms = { EARLY },
    scopes = LEASE, cause = causes.revoked_lease(causes.revocation_after_reelection),
    reproductions = { "revocation-after-reelection.lua" },
    breaks = { "leader.lease-kept" },
  },
  {
    id = "revocation-after-stall", title = "A stalled leader revokes a renewed lease", since = SHORTCUT,
    link = report "leadership-shortcut", symptoms = { EARLY },
    scopes = LEASE, cause = causes.revoked_lease(causes.revocation_after_stall),
    reproductions = { "revocation-after-stall.lua" },
    breaks = { "leader.lease-kept" },
    detection = "3.5.30",
  },
  {
    id = "snapshot-term", title = "A deposed leader sends a snapshot that is newer than its message's term",
    link = GROVE, symptoms = { "log-matching: snapshot of a later term" }, cause = causes.snapshot_after_deposal,
    reproductions = { "snapshot-term.lua" },
  },
  {
    id = "snapshots-out-of-order", title = "A member cannot restart after it has saved two snapshots out of order",
    since = { "3.7.0" }, link = report "snapshots-out-of-order",
    symptoms = { "assertion: *read WAL*slice bounds out of range*", "assertion: *state.commit * out of range*" },
    cause = causes.snapshots_out_of_order, reproductions = { "snapshots-out-of-order.lua" },
  },
  {
    -- The release is inferred, as for joint-start.
    id = "stop-beside-silent-peer", title = "A leader ignores SIGTERM while a follower is silent", fixed = { "3.6.0" },
    link = report "stop-beside-silent-peer",
    symptoms = { "expect: *waited N s for mN to stop*", "expect: *a member exits after SIGTERM*" },
    scopes = MEMBER_OR_CLUSTER, cause = causes.stop_beside_silent_peer,
    reproductions = { "stop-beside-silent-peer.lua" },
  },
  {
    id = "superseded-event", title = "A watch at the compaction revision misses the first of two events of a key",
    link = report "superseded-event", symptoms = MISSING_EVENT,
    cause = causes.superseded_event_compacted, reproductions = { "superseded-event.lua" },
    detection = "3.4.23",
  },
  {
    id = "transfer-in-replay", title = "A transfer of leadership makes a restarted member panic", link = GROVE,
    symptoms = { "assertion: *error getting unapplied entries*", "assertion: *error scanning unapplied entries*" },
    scopes = MEMBER, cause = damage.crash(causes.transfer_in_replay), reproductions = { "transfer-in-replay.lua" },
  },
  {
    id = "two-additions", title = "A leader commits with a quorum that is two changes old, and the write can be lost",
    link = report "two-additions", symptoms = { "commit: commit two changes behind" },
    scopes = CLUSTER, cause = causes.two_changes_unapplied, reproductions = { "two-additions.lua" },
    breaks = { "partition.minority-side" },
    detection = "3.7.1",
  },
  {
    id = "unsynced-recovery", title = "A restarted member acknowledges records that it has only in the page cache",
    symptoms = { "persisted: recovered record not synced" }, cause = causes.unsynced_recovery,
    reproductions = { "unsynced-recovery.lua" },
  },
  {
    id = "watch-from-now", title = "A watch from now delivers an event that its confirmation includes",
    since = { "3.4.38", "3.5.22", "3.6.2" }, link = report "watch-from-now", symptoms = { "watch: unrequested event" },
    cause = causes.write_during_watch_creation, reproductions = { "watch-from-now.lua" },
    detection = "3.5.30",
  },
}

for _, bug in ipairs(bugs) do
  local number = bug.id:match "^#(%d+)$"
  if number then bug.link = ISSUES .. number end
  if bug.id:find "^GHSA" then bug.link = ADVISORIES .. bug.id end
end
return bugs
