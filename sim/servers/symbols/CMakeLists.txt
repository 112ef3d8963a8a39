# SPDX-License-Identifier: Apache-2.0
add_library(faultline_symbols STATIC demangle.cpp go.c go_debug_file.c go_parking.c go_stack.c go_table.c
    goroutines.c lock_sites.c native.c search.c statements.c symbols.c unwind.c)
target_compile_definitions(faultline_symbols PRIVATE _GNU_SOURCE)
target_link_libraries(faultline_symbols PUBLIC faultline::sim PRIVATE faultline_strict PkgConfig::FAULTLINE_ELFUTILS)
