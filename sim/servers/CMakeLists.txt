# SPDX-License-Identifier: Apache-2.0
# Only the program and its tests link these libraries; faultline_sim works without them.
add_library(faultline_linux STATIC)
target_link_libraries(faultline_linux PUBLIC faultline::sim
    PRIVATE faultline_strict PkgConfig::FAULTLINE_JANSSON PkgConfig::FAULTLINE_SECCOMP)

foreach(folder linux linux/inspect yaml deployment image symbols server debug server/containers server/kubernetes etcd
        drivers cluster)
    add_subdirectory(${folder})
endforeach()
