# SPDX-License-Identifier: Apache-2.0
add_library(faultline_image STATIC catalog.c folder_archive.c image.c layer.c manifest.c seal.c source.c tree.c unpack.c)
target_compile_definitions(faultline_image PRIVATE _GNU_SOURCE)
target_link_libraries(faultline_image PUBLIC faultline::sim
    PRIVATE faultline_strict PkgConfig::FAULTLINE_ARCHIVE PkgConfig::FAULTLINE_JANSSON)
