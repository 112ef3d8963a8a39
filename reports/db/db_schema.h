/* The tables of a results file. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_DB_DB_SCHEMA_H
#define REPORTS_DB_DB_SCHEMA_H

/* What older programs can read. Tables that are added raise nothing: these pass over them,
 * and files without them are read as well (scenarios/manual/reference/formats.md). */
#define REPORT_DB_SCHEMA 2

/* A file with a gate (db_gates.h) or with remembered runs (db_retries.c) has a later version. An older program would pass
 * over those tables, and give the file a wrong verdict. */
#define REPORT_DB_SCHEMA_WITH_GATES 3
#define REPORT_DB_RAISE_SCHEMA "UPDATE main.about SET value = '3' WHERE name = 'schema';"

/* A scenario is known by its file and name, a run by its scenario and seed. Times are
 * simulated nanoseconds. `armed` has a number for each judge, in the order of
 * `faultline list --checks`. */
static const char report_db_tables[] =
    "CREATE TABLE about(name TEXT PRIMARY KEY, value TEXT) WITHOUT ROWID;"
    "CREATE TABLE scenario(id INTEGER PRIMARY KEY, file TEXT, name TEXT, line INTEGER, seeds INTEGER,"
    " UNIQUE(file, name));"
    "CREATE TABLE word(scenario INTEGER, kind TEXT, place INTEGER, word TEXT,"
    " PRIMARY KEY(scenario, kind, place)) WITHOUT ROWID;"
    "CREATE TABLE expectation(scenario INTEGER, place INTEGER, stat TEXT, of TEXT, near REAL, within REAL,"
    " min REAL, max REAL, published INTEGER, parts TEXT, PRIMARY KEY(scenario, place)) WITHOUT ROWID;"
    "CREATE TABLE run(scenario INTEGER, seed INTEGER, verdict INTEGER, judge TEXT, time_ns INTEGER,"
    " machine INTEGER, sentence TEXT, digest TEXT, digest_again TEXT, events INTEGER, simulated_ns INTEGER,"
    " operator_actions INTEGER, messages INTEGER, bytes INTEGER, entries INTEGER, syncs INTEGER,"
    " lease_margin_ns INTEGER, armed TEXT, PRIMARY KEY(scenario, seed)) WITHOUT ROWID;"
    "CREATE TABLE metric(scenario INTEGER, seed INTEGER, place INTEGER, name TEXT, value REAL,"
    " PRIMARY KEY(scenario, seed, place)) WITHOUT ROWID;"
    "CREATE TABLE sometimes(scenario INTEGER, seed INTEGER, place INTEGER, name TEXT, was_true INTEGER,"
    " PRIMARY KEY(scenario, seed, place)) WITHOUT ROWID;"
    "CREATE TABLE event(scenario INTEGER, seed INTEGER, place INTEGER, time_ns INTEGER, number INTEGER,"
    " machine INTEGER, member TEXT, text TEXT, PRIMARY KEY(scenario, seed, place)) WITHOUT ROWID;";

/* `origin` has what made the runs (origin.h), `script` the files they were made of. `comparison`
 * has what a row of `expectation` holds a metric against: another point, or the points of a curve. `point` has the
 * axes of an experiment's point, `drawn` is what a run that did not hold had drawn, `coverage` as
 * db_coverage.h has it. `setting` is described in db_settings.h. `limitation` has what weakened the
 * checkers of a run; `checkers` is a bit for each, in the order of `armed`.
 * A campaign is all its shards; a part is one of them. Of a range of seeds the one in place
 * i (from 0) belongs to shard (start + i * stride) % shards + 1.
 *
 * If shards take whole boots, i counts boots. The range in place p then has a second row in place -1 - p, whose stride is
 * the size of a boot. Readers up to 0.10.0 would look for the wrong seeds of a missing shard. To them the second row is
 * a range without an end, so they always report the gap. */
static const char report_db_more_tables[] =
    "CREATE TABLE IF NOT EXISTS drawn(scenario INTEGER, seed INTEGER, place INTEGER, name TEXT, value TEXT,"
    " PRIMARY KEY(scenario, seed, place)) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS coverage(scenario INTEGER, seed INTEGER, counts BLOB,"
    " PRIMARY KEY(scenario, seed)) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS marks(scenario INTEGER, seed INTEGER, word TEXT,"
    " PRIMARY KEY(scenario, seed)) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS inputs(scenario INTEGER, seed INTEGER, word TEXT,"
    " PRIMARY KEY(scenario, seed)) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS log(scenario INTEGER, seed INTEGER, text TEXT, PRIMARY KEY(scenario, seed));"
    "CREATE TABLE IF NOT EXISTS finding(scenario INTEGER, seed INTEGER, json TEXT,"
    " PRIMARY KEY(scenario, seed)) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS stacks(scenario INTEGER, seed INTEGER, text TEXT, PRIMARY KEY(scenario, "
    "seed));"
    "CREATE TABLE IF NOT EXISTS script_row(scenario INTEGER, seed INTEGER, place INTEGER, time_ns INTEGER,"
    " number INTEGER, machine INTEGER, member TEXT, text TEXT, kind INTEGER, line INTEGER, depth INTEGER,"
    " is_marked INTEGER, is_restated INTEGER, PRIMARY KEY(scenario, seed, place)) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS diagnosis(scenario INTEGER, seed INTEGER, json TEXT,"
    " PRIMARY KEY(scenario, seed));"
    "CREATE TABLE IF NOT EXISTS diagram(scenario INTEGER, seed INTEGER, json TEXT, PRIMARY KEY(scenario, "
    "seed));"
    "CREATE TABLE IF NOT EXISTS activity(scenario INTEGER, seed INTEGER, json TEXT, PRIMARY KEY(scenario, "
    "seed)) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS metric_time(scenario INTEGER, seed INTEGER, place INTEGER, time_ns INTEGER,"
    " PRIMARY KEY(scenario, seed, place)) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS covered(scenario INTEGER, seed INTEGER, PRIMARY KEY(scenario, seed)) WITHOUT "
    "ROWID;"
    "CREATE TABLE IF NOT EXISTS part(id TEXT PRIMARY KEY, campaign TEXT, shard INTEGER, shards INTEGER,"
    " program TEXT, state TEXT) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS asked(part TEXT, place INTEGER, option TEXT, value TEXT,"
    " PRIMARY KEY(part, place)) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS range(part TEXT, place INTEGER, scenario INTEGER, seed_first INTEGER,"
    " seed_last INTEGER, start INTEGER, stride INTEGER, PRIMARY KEY(part, place)) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS origin(text TEXT PRIMARY KEY) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS script(file TEXT, sha256 TEXT, module TEXT, text BLOB, PRIMARY KEY(file, "
    "sha256))"
    " WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS used_file(kind TEXT, path TEXT, sha256 TEXT, content BLOB, PRIMARY KEY(kind, "
    "path));"
    "CREATE TABLE IF NOT EXISTS comparison(scenario INTEGER, place INTEGER, other TEXT, is_under INTEGER,"
    " title TEXT, curve TEXT, PRIMARY KEY(scenario, place)) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS point(scenario INTEGER, axis TEXT, value, PRIMARY KEY(scenario, axis))"
    " WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS setting(scenario INTEGER, place INTEGER, option TEXT, value TEXT, sha256 "
    "TEXT,"
    " PRIMARY KEY(scenario, place)) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS limitation(scenario INTEGER, seed INTEGER, place INTEGER, kind TEXT,"
    " checkers INTEGER, count INTEGER, text TEXT, PRIMARY KEY(scenario, seed, place)) WITHOUT ROWID;"
    "CREATE INDEX IF NOT EXISTS not_held ON run(verdict, scenario, seed) WHERE verdict <> 0;";

#endif
