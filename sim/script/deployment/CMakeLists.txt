# SPDX-License-Identifier: Apache-2.0
target_sources(faultline_sim PRIVATE compose.c deployment.c)
faultline_embed(faultline_sim script_compose_services_text services.lua)
