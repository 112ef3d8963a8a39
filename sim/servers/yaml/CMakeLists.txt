# SPDX-License-Identifier: Apache-2.0
add_library(faultline_yaml STATIC tree.c)
target_link_libraries(faultline_yaml PUBLIC faultline::sim PkgConfig::FAULTLINE_JANSSON
    PRIVATE faultline_strict PkgConfig::FAULTLINE_YAML)
