# SPDX-License-Identifier: Apache-2.0
target_sources(faultline_sim PRIVATE
    ../option_support.c
    builtin.c
    guarded.c
    guest.c
    member_config.c
    target.c
)
