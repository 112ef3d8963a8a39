# SPDX-License-Identifier: Apache-2.0
faultline_sources(sim SOURCES findings.c lock_check.c)
foreach(name assessment client_rows copies declare flaws history outcome programs random rows signs steps store trials verdict)
    faultline_embed(faultline_sim script_lock_${name}_text ${name}.lua)
endforeach()
