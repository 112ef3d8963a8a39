# SPDX-License-Identifier: Apache-2.0
target_sources(faultline_server PRIVATE access.c causes.c dns.c loops.c pods.c policies.c probes.c proxy.c storage.c)
