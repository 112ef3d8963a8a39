# SPDX-License-Identifier: Apache-2.0
target_sources(faultline_server PRIVATE
    differences.c
    ending.c
    evidence.c
    formation.c
    founders.c
    incidents.c
    log_census.c
    log_entry.c
    log_event.c
    log_nodes.c
    logs.c
    problems.c
    slow_requests.c
)
