# SPDX-License-Identifier: Apache-2.0
faultline_sources(sim
    SOURCES
        bytes.c
        damage.c
        disk.c
        export.c
        fault.c
        file.c
        name.c
        posix.c
        space.c
        torn_write.c
        unwritten.c
    HEADERS
        disk.h
        state.h
)
