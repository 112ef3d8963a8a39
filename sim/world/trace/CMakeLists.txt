# SPDX-License-Identifier: Apache-2.0
target_sources(faultline_sim PRIVATE
    call_text.c
    details.c
    trail.c
    diff.c
    event_text.c
    read.c
    record.c
    write.c
)
