# SPDX-License-Identifier: Apache-2.0
# Only the program and its tests link this library, so the installed ones gain no dependency.
pkg_check_modules(FAULTLINE_YAML REQUIRED IMPORTED_TARGET GLOBAL yaml-0.1)

add_library(faultline_compose STATIC conflicts.c files.c keys.c merge.c messages.c mounts.c networks.c places.c
    project.c reader.c resources.c scalars.c service.c values.c variables.c yaml.c)
target_compile_definitions(faultline_compose PRIVATE _GNU_SOURCE)
target_link_libraries(faultline_compose PUBLIC faultline::sim PkgConfig::FAULTLINE_JANSSON
    PRIVATE faultline_strict PkgConfig::FAULTLINE_YAML)
