# SPDX-License-Identifier: Apache-2.0
target_sources(faultline_reports PRIVATE
    github.c
    junit.c
    reason.c
    tap.c
)
