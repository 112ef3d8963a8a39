# SPDX-License-Identifier: Apache-2.0
target_sources(faultline_server PRIVATE
    advice.c
    attach.c
    clusters.c
    events.c
    hooks.c
    host_files.c
    http.c
    leader_search.c
    messages.c
    natives.c
    open.c
    products.c
    requests.c
    sandbox.c
    secrets.c
    terms.c
    trial.c
)
