# SPDX-License-Identifier: Apache-2.0
set(sources actions.c caller.c capture.c checkpoints.c files.c host_files.c link.c machines.c monitor.c position.c protocol.c remote.c
    session.c stack_list.c stacks.c survey.c travel.c unwinder.c visit.c)
target_sources(faultline_server PRIVATE ${sources})
set_source_files_properties(${sources} TARGET_DIRECTORY faultline_server PROPERTIES COMPILE_DEFINITIONS _GNU_SOURCE)
