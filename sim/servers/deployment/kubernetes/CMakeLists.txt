# SPDX-License-Identifier: Apache-2.0
add_library(faultline_kubernetes STATIC actions.c container.c data.c environment.c fields.c objects.c pods.c
    policies.c selection.c services.c sidecars.c validation.c values.c volumes.c)
target_compile_definitions(faultline_kubernetes PRIVATE _GNU_SOURCE)
target_link_libraries(faultline_kubernetes PUBLIC faultline_compose PRIVATE faultline_strict)
