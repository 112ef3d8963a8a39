# SPDX-License-Identifier: Apache-2.0
# Keeps C programs written for earlier releases working; tests/compat checks it.
include(${CMAKE_CURRENT_LIST_DIR}/moved_headers.cmake)
faultline_sources(sim SOURCES sim/compat/v0_1.c sim/compat/v0_13.c sim/compat/v0_14.c
    HEADERS sim/compat/v0_1.h sim/compat/v0_2.h sim/compat/v0_13.h sim/compat/v0_14.h)
faultline_sources(sim SOURCES sim/compat/shrink/reduce.c sim/compat/shrink/schedule.c sim/compat/shrink/setup.c
    sim/compat/shrink/pins.c sim/compat/shrink/trial.c)

# sim/script/bindings/prelude.h declares these texts. Faultline itself loads its Lua through sim/script/modules.h.
faultline_embed(faultline_sim script_fuzz_text sim/script/faults/fuzz.lua)
faultline_embed(faultline_sim script_measure_text sim/script/measure/measure.lua)
faultline_embed(faultline_sim script_prelude sim/script/bindings/prelude.lua)
faultline_embed(faultline_sim script_tape_lua_text sim/script/tape/lua_text.lua)
faultline_embed(faultline_sim script_tape_origins_text sim/script/tape/origins.lua)
faultline_embed(faultline_sim script_tape_text sim/script/tape/tape.lua)

# faultline_append_include(header included): only the installed copy gets the include, so code in this
# tree cannot depend on the old interface.
function(faultline_append_include header included)
    install(CODE "
        set(folder [[${CMAKE_INSTALL_INCLUDEDIR}]])
        cmake_path(ABSOLUTE_PATH folder BASE_DIRECTORY \"\${CMAKE_INSTALL_PREFIX}/\")
        file(APPEND \"\$ENV{DESTDIR}\${folder}/faultline/${header}\" [[#include \"${included}\"\n]])")
endfunction()

foreach(header campaign/names.h check/service/overheard.h check/service/watch.h disk/disk.h script/api.h)
    faultline_append_include(sim/${header} sim/compat/v0_1.h)
endforeach()
faultline_append_include(sim/campaign/verdicts/demand.h sim/compat/v0_14.h)
faultline_append_include(sim/world/inside.h sim/compat/v0_13.h)
# sim/world/inside.h includes this one before it declares the machine.
faultline_append_include(sim/world/stage.h sim/compat/v0_2.h)
