# SPDX-License-Identifier: Apache-2.0
target_sources(faultline_sim PRIVATE demands.c failed_assertion.c other_steps.c regression.c)
