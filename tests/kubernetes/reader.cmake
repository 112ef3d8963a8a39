# SPDX-License-Identifier: Apache-2.0
add_executable(kubernetes_dump kubernetes/dump.c)
target_link_libraries(kubernetes_dump PRIVATE faultline_flags faultline_kubernetes)
