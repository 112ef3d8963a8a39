# SPDX-License-Identifier: Apache-2.0
target_sources(faultline_sim PRIVATE
    anomaly.c
    consumers.c
    cycles.c
    edn.c
    graph.c
    levels.c
    list_append.c
    log.c
    models.c
    presence.c
    queue.c
    sums.c
    svg.c
    txns.c
    unread.c
    versions.c
)
