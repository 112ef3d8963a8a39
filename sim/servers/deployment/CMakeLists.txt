# SPDX-License-Identifier: Apache-2.0
add_subdirectory(compose)
add_subdirectory(kubernetes)

add_library(faultline_deployment STATIC description.c)
target_link_libraries(faultline_deployment PUBLIC faultline_compose faultline_kubernetes PRIVATE faultline_strict)
