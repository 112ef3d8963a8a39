# SPDX-License-Identifier: Apache-2.0
target_sources(faultline_server PRIVATE access.c dns.c evidence.c loops.c pods.c policies.c probes.c proxy.c storage.c)
