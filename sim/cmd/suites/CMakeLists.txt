# SPDX-License-Identifier: Apache-2.0
target_sources(faultline PRIVATE
    capture.c
    causes.c
    compare.c
    failures.c
    filter.c
    go.c
    options.c
    probes.c
    reduce.c
    report.c
    rerun.c
    survey.c
    test.c
    variant.c
)
