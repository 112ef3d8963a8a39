# SPDX-License-Identifier: Apache-2.0
faultline_sources(sim SOURCES lock_check.c)
foreach(name copies declare flaws history random rows verdict)
    faultline_embed(faultline_sim script_lock_${name}_text ${name}.lua)
endforeach()
