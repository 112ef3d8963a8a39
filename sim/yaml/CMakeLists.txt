# SPDX-License-Identifier: Apache-2.0
# Only the program and its tests link this library, so the installed ones gain no dependency.
add_library(faultline_yaml STATIC tree.c)
target_link_libraries(faultline_yaml PUBLIC faultline::sim PkgConfig::FAULTLINE_JANSSON
    PRIVATE faultline_strict PkgConfig::FAULTLINE_YAML)
