# SPDX-License-Identifier: Apache-2.0
target_sources(faultline_sim PRIVATE
    branches.c
    explain.c
    necessity.c
    probability.c
    sample.c
)
