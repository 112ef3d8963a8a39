# SPDX-License-Identifier: Apache-2.0
target_sources(faultline_reports PRIVATE
    activity.c
    layout.c
    layout_holders.c
    layout_leases.c
    layout_requests.c
    page_data.c
    svg.c
)
