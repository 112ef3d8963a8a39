# SPDX-License-Identifier: Apache-2.0
target_sources(faultline_server PRIVATE dns.c pods.c probes.c)
