# SPDX-License-Identifier: Apache-2.0
target_sources(faultline_sim PRIVATE
    host.c
    identity.c
    shrink.c
)
