# SPDX-License-Identifier: Apache-2.0
target_sources(faultline_sim PRIVATE bugs.c catalogue.c continuation.c damage.c observations.c fields.c reliance.c unmask.c)
