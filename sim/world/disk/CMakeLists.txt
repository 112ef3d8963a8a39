# SPDX-License-Identifier: Apache-2.0
target_sources(faultline_sim PRIVATE
    bandwidth.c
    bytes.c
    chosen_files.c
    damage.c
    disk.c
    export.c
    fault.c
    file.c
    file_systems.c
    name.c
    observer.c
    paths.c
    posix.c
    space.c
    strict.c
    torn_write.c
    volumes.c
    watcher.c
    unwritten.c
)
