# SPDX-License-Identifier: Apache-2.0
faultline_sources(sim SOURCES final_reads.c kinds.c record.c report.c writes.c)
