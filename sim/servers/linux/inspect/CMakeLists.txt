# SPDX-License-Identifier: Apache-2.0
if(NOT FAULTLINE_HAS_SUPERVISOR)
    target_sources(faultline_linux PRIVATE other_architecture.c)
    return()
endif()
set(sources ../host/trace.c capture.c core_file.c discard.c files.c stretch.c threads.c)
target_sources(faultline_linux PRIVATE ${sources})
set_source_files_properties(${sources} TARGET_DIRECTORY faultline_linux PROPERTIES COMPILE_DEFINITIONS _GNU_SOURCE)
