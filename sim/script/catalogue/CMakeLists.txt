# SPDX-License-Identifier: Apache-2.0
faultline_sources(sim SOURCES bugs.c catalogue.c continuation.c damage.c observations.c fields.c reliance.c unmask.c)
