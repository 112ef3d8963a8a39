# SPDX-License-Identifier: Apache-2.0
target_sources(faultline_reports PRIVATE
    export.c
    export_csv.c
    export_edn.c
    export_raft.c
    export_shiviz.c
    perfetto.c
    raft_trace.c
    sequence.c
)
