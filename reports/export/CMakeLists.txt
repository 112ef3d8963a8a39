# SPDX-License-Identifier: Apache-2.0
faultline_sources(reports
    SOURCES
        export.c
        export_csv.c
        export_edn.c
        export_raft.c
        export_shiviz.c
        perfetto.c
        raft_trace.c
        sequence.c
    HEADERS
        export.h
        export_forms.h
        perfetto.h
        sequence.h
)
