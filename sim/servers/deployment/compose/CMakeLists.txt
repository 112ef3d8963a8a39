# SPDX-License-Identifier: Apache-2.0
add_library(faultline_compose STATIC conflicts.c files.c keys.c merge.c messages.c mounts.c networks.c places.c
    project.c reader.c resources.c scalars.c service.c values.c variables.c)
target_compile_definitions(faultline_compose PRIVATE _GNU_SOURCE)
target_link_libraries(faultline_compose PUBLIC faultline_yaml PRIVATE faultline_strict)
