/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/coverage.h"

#include "sim/campaign/evidence.h"

#include <inttypes.h>

uint64_t campaign_fault_total(const struct campaign_tally *tally, uint32_t number)
{
    uint64_t total = 0;
    for (uint32_t i = 0; number < SIM_FAULT_COUNT && i < SIM_STATION_COUNT; i++) {
        total += tally->faults[number][i];
    }
    for (uint32_t i = 0; number >= SIM_FAULT_COUNT && i < SIM_MESSAGE_COUNT; i++) {
        total += tally->frames[number - SIM_FAULT_COUNT][i];
    }
    return total;
}

uint64_t campaign_passed_total(const struct campaign_tally *tally, uint32_t message)
{
    uint64_t total = 0;
    for (uint32_t i = 0; i < SIM_STATION_COUNT * SIM_STATION_COUNT; i++) {
        total += (&tally->passed[message][0][0])[i];
    }
    return total;
}

bool campaign_fault_is_possible(const struct campaign_tally *tally, uint32_t fault, uint32_t role)
{
    return !(tally->is_server && fault == SIM_FAULT_TIMER) && sim_fault_can_find((enum sim_fault)fault, (enum sim_station)role);
}

/* A server's network faults hit TCP segments. Only a cut is known to affect a certain message. */
bool campaign_frame_fault_is_possible(const struct campaign_tally *tally, uint32_t fault, uint32_t message)
{
    return tally->is_server ? fault == SIM_FRAME_SEVER : sim_frame_fault_can_befall((enum sim_frame_fault)fault, message);
}

static uint32_t pairs(const struct campaign_tally *tally)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < SIM_MESSAGE_COUNT * SIM_STATION_COUNT * SIM_STATION_COUNT; i++) {
        count += (&tally->passed[0][0][0])[i] > 0;
    }
    return count;
}

struct campaign_coverage campaign_coverage(const struct campaign_tally *tally)
{
    struct campaign_coverage out = {.pairs = pairs(tally)};
    for (uint32_t message = 0; message < SIM_MESSAGE_COUNT; message++) {
        bool has_passed = campaign_passed_total(tally, message) > 0;
        out.kinds += has_passed;
        for (uint32_t fault = 0; has_passed && fault < SIM_FRAME_COUNT; fault++) {
            out.on_kinds_possible += campaign_frame_fault_is_possible(tally, fault, message);
            out.on_kinds += tally->frames[fault][message] > 0;
        }
    }
    for (uint32_t fault = 0; fault < SIM_FAULT_COUNT; fault++) {
        for (uint32_t role = 0; role < SIM_STATION_COUNT; role++) {
            bool is_possible = campaign_fault_is_possible(tally, fault, role);
            out.on_roles_possible += is_possible;
            out.on_roles += is_possible && tally->faults[fault][role] > 0;
        }
    }
    return out;
}

void campaign_coverage_sum(FILE *out, const struct campaign_tally *tally)
{
    struct campaign_coverage coverage = campaign_coverage(tally);
    fprintf(out,
            "              coverage: %" PRIu32 " of %" PRIu32 " fault × role, %" PRIu32 " of %" PRIu32
            " fault × message, %" PRIu32 " message types between %" PRIu32 " pairs of roles",
            coverage.on_roles, coverage.on_roles_possible, coverage.on_kinds, coverage.on_kinds_possible,
            coverage.kinds, coverage.pairs);
    const char *lead = "; never injected:";
    for (uint32_t number = 0; sim_coverage_name(number); number++) {
        /* A fault that befalls a server's packet has no cell in the table of messages. */
        bool has_hit_packet = number >= SIM_FAULT_COUNT &&
                              campaign_count_of(tally, 1, CHECK_EVIDENCE_FAULT, sim_coverage_name(number), NULL) > 0;
        if (campaign_fault_total(tally, number) == 0 && !has_hit_packet &&
            !(tally->is_server && number == SIM_FAULT_TIMER)) {
            fprintf(out, "%s %s", lead, sim_coverage_name(number));
            lead = ",";
        }
    }
    fprintf(out, "\n");
}

/* During what it was asked, whoever was. */
static uint32_t asked_during(const struct campaign_tally *tally, int ask)
{
    uint32_t about = 0;
    for (int role = 0; role < SIM_STATION_COUNT; role++) {
        about |= tally->asked[ask][role];
    }
    return about;
}

/* Did it happen, or was it calm, so that somebody might have been asked meanwhile? */
static bool was_about(const struct campaign_tally *tally, int fault)
{
    return fault == SIM_CALM || campaign_fault_total(tally, (uint32_t)fault) > 0;
}

static void print_ask(FILE *out, const struct campaign_tally *tally, int ask, uint32_t during)
{
    const char *lead = "  ";
    fprintf(out, "              %-16s", sim_ask_text((enum sim_ask)ask));
    for (int role = 0; role < SIM_STATION_COUNT; role++) {
        if (sim_can_be_asked((enum sim_station)role)) {
            fprintf(out, " %13d", __builtin_popcount(tally->asked[ask][role]));
        }
    }
    for (int fault = 0; fault < SIM_ABOUT_COUNT; fault++) {
        if ((during >> fault & 1) == 0 && was_about(tally, fault)) {
            fprintf(out, "%s%s", lead,
                    fault == SIM_CALM ? "no fault" : sim_fault_text((enum sim_fault)fault));
            lead = ", ";
        }
    }
    fprintf(out, "\n");
}

/* Behind each operation: during how many kinds of fault, calm among them, a member of that role was
 * asked; and during which nobody ever was. */
static void print_asked(FILE *out, const struct campaign_tally *tally)
{
    uint32_t any = 0;
    for (int ask = 0; ask < SIM_ASK_COUNT; ask++) {
        any |= asked_during(tally, ask);
    }
    if (any == 0) {
        return; /* Or these are runs from a results file, where it is not kept. */
    }
    fprintf(out, "              %-16s", "request");
    for (int role = 0; role < SIM_STATION_COUNT; role++) {
        if (sim_can_be_asked((enum sim_station)role)) {
            fprintf(out, " %13s", sim_station_text((enum sim_station)role));
        }
    }
    fprintf(out, "  of %d fault kinds; never during\n", SIM_ABOUT_COUNT);
    for (int ask = 0; ask < SIM_ASK_COUNT; ask++) {
        uint32_t during = asked_during(tally, ask);
        if (during != 0) {
            print_ask(out, tally, ask, during);
        }
    }
    const char *lead = "              never requested: ";
    bool has_any = false;
    for (int ask = 0; ask < SIM_ASK_COUNT; ask++) {
        if (asked_during(tally, ask) == 0) {
            fprintf(out, "%s%s", has_any ? "; " : lead, sim_ask_text((enum sim_ask)ask));
            has_any = true;
        }
    }
    if (has_any) {
        fputs(tally->is_server ? " (requests of c:http and of programs are not counted)\n" : "\n", out);
    }
}

/* A count, or a dash where there can be none. */
static void print_cell(FILE *out, int width, uint64_t count, bool is_possible)
{
    if (count > 0 || is_possible) {
        fprintf(out, " %*" PRIu64, width, count);
    } else {
        fprintf(out, " %*s", width, "-");
    }
}

void campaign_coverage_print(FILE *out, const struct campaign_tally *tally)
{
    fprintf(out, "              %-16s", "fault");
    for (int role = 0; role < SIM_STATION_COUNT; role++) {
        fprintf(out, " %13s", sim_station_text((enum sim_station)role));
    }
    fprintf(out, "\n");
    for (int fault = 0; fault < SIM_FAULT_COUNT; fault++) {
        if (campaign_fault_total(tally, (uint32_t)fault) == 0) {
            continue;
        }
        fprintf(out, "              %-16s", sim_fault_text((enum sim_fault)fault));
        for (int role = 0; role < SIM_STATION_COUNT; role++) {
            print_cell(out, 13, tally->faults[fault][role],
                       campaign_fault_is_possible(tally, (uint32_t)fault, (uint32_t)role));
        }
        fprintf(out, "\n");
    }
    fprintf(out, "              %-16s", "message");
    for (int fault = 0; fault < SIM_FRAME_COUNT; fault++) {
        fprintf(out, " %10s", sim_frame_fault_text((enum sim_frame_fault)fault));
    }
    fprintf(out, " %10s\n", "passed");
    for (uint32_t message = 0; message < SIM_MESSAGE_COUNT; message++) {
        if (campaign_passed_total(tally, message) == 0) {
            continue;
        }
        fprintf(out, "              %-16s", sim_coverage_message_text(message));
        for (int fault = 0; fault < SIM_FRAME_COUNT; fault++) {
            print_cell(out, 10, tally->frames[fault][message],
                       campaign_frame_fault_is_possible(tally, (uint32_t)fault, message));
        }
        fprintf(out, " %10" PRIu64 "\n", campaign_passed_total(tally, message));
    }
    print_asked(out, tally);
}
