# SPDX-License-Identifier: Apache-2.0
faultline_sources(sim
    SOURCES
        host.c
        identity.c
        shrink.c
    HEADERS
        pins.h
        reduce.h
        schedule.h
        setup.h
        shrink.h
        trial.h
)

foreach(name amplification kept loads plan printer recording removals result roles search selection simplifications
        trials)
    faultline_embed(faultline_sim shrink_${name}_text ${name}.lua)
endforeach()
