# SPDX-License-Identifier: Apache-2.0
target_sources(faultline_sim PRIVATE final_reads.c kinds.c record.c report.c writes.c)
