# SPDX-License-Identifier: Apache-2.0
# Divides a target's C files into the groups of a unity build. Most of a compiler's time goes to parsing the same
# headers again, and a group parses them once.
#
# Many files have a static function or a constant with the same name, so CMake's batches would not compile. Each file
# instead joins the first group of its folder in which none of its names is taken. The groups depend only on the
# sources, so CI compiles the same ones as a user.
#
# The scan relies on the layout that clang-format gives, and does not read headers. A clash that it misses fails CI's
# build. Rename the static then, or set SKIP_UNITY_BUILD_INCLUSION on its file.

set(unity_files_max 24) # An edit compiles a whole group again.
# These have groups of their own, because their static names also occur in the headers of their neighbours.
set(unity_subfolders "sim/servers/[a-z]+|sim/world/(disk|guest|trace)|sim/cmd/(bench|suites)")

# Sets `names` to a superset of what the text defines at file scope, and `macros` to its macros.
function(unity_scan text)
    # These characters have a meaning in CMake's lists.
    string(REPLACE ";" "," text "${text}")
    string(REPLACE "[" "=" text "${text}")
    string(REPLACE "]" "" text "${text}")
    string(REPLACE "\\" "" text "${text}")

    # A declaration begins in the first column, or follows a type's closing brace. Parameters are cut off.
    string(REGEX REPLACE "__attribute__\\(\\([^\n]*\\)\\)" "static" text "${text}")
    string(REPLACE "(*" "" text "${text}")
    string(REGEX MATCHALL "\n[a-z_}][^\n({\"]*\\(?" declarations "${text}")
    string(REGEX MATCHALL "[A-Za-z_][A-Za-z0-9_]* ?[=(,)]" names "${declarations}")
    string(REGEX MATCHALL "\n[a-z_][a-z0-9_ ]* {" tags "${text}")
    string(REGEX MATCHALL "(struct|union|enum) [a-z0-9_]+ " tags "${tags}")
    string(REGEX MATCHALL "\n(static |const |typedef )*enum [a-z0-9_ ]*{[^}]*" enums "${text}")
    string(REGEX MATCHALL "[A-Z][A-Z0-9_]*" enumerators "${enums}")
    string(REGEX MATCHALL "\n#define [A-Za-z][A-Za-z0-9_]*" macros "${text}")
    string(REGEX MATCHALL "\n#undef [A-Za-z0-9_]*" undefined "${text}")

    string(REGEX REPLACE " ?[=(,)]" "" names "${names}")
    string(REGEX REPLACE "(struct|union|enum) " "" tags "${tags}")
    string(REPLACE "\n#define " "" macros "${macros}")
    string(REPLACE "\n#undef " "" undefined "${undefined}")
    list(APPEND names ${tags} ${enumerators} ${macros})
    list(REMOVE_ITEM names NULL false true static static_assert)
    list(REMOVE_DUPLICATES names)
    list(REMOVE_ITEM macros ${undefined} "")
    set(names "${names}" PARENT_SCOPE)
    set(macros "${macros}" PARENT_SCOPE)
endfunction()

# Sets `fits` to whether the file with this `text` and these `names` may follow those of the group.
function(unity_check_fit group)
    set(fits OFF PARENT_SCOPE)
    list(LENGTH ${group}_files count)
    if(count EQUAL unity_files_max)
        return()
    endif()

    set(free "${names}")
    list(REMOVE_ITEM free ${${group}_names} "")
    if(NOT "${free}" STREQUAL "${names}")
        return()
    endif()

    # A macro stays defined after its file.
    foreach(macro IN LISTS ${group}_macros)
        string(FIND "${text}" ${macro} position)
        if(position GREATER_EQUAL 0)
            return()
        endif()
    endforeach()
    set(fits ON PARENT_SCOPE)
endfunction()

# CMake leaves out a file that has options of its own, so they move to the source that it generates for the group.
function(unity_add_group target group)
    get_target_property(binary_folder ${target} BINARY_DIR)
    set(generated ${binary_folder}/CMakeFiles/${target}.dir/Unity/unity_${group}_c.c)
    list(GET ARGN 0 first)
    foreach(property COMPILE_OPTIONS COMPILE_DEFINITIONS)
        get_property(value SOURCE ${first} TARGET_DIRECTORY ${target} PROPERTY ${property})
        set_property(SOURCE ${generated} TARGET_DIRECTORY ${target} PROPERTY ${property} ${value})
        set_property(SOURCE ${ARGN} TARGET_DIRECTORY ${target} PROPERTY ${property})
    endforeach()

    # Two warnings would depend on a file's neighbours: a local variable may have the name of their statics, and their
    # functions may return NULL to other callers. tests/lint.sh checks each file alone for both.
    # C silently merges two static variables without initialisers, unless it warns of redundant declarations.
    set_property(SOURCE ${generated} TARGET_DIRECTORY ${target} APPEND PROPERTY COMPILE_OPTIONS
        -Wno-shadow -Wno-null-dereference -Wredundant-decls)
    set_property(SOURCE ${ARGN} TARGET_DIRECTORY ${target} PROPERTY UNITY_GROUP ${group})
endfunction()

# faultline_unity(target): call this after the options of the target's files are set.
function(faultline_unity target)
    if(NOT FAULTLINE_UNITY_BUILD)
        return()
    endif()
    set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
    get_target_property(sources ${target} SOURCES)
    get_target_property(source_folder ${target} SOURCE_DIR)

    set(groups "")
    foreach(source ${sources})
        cmake_path(ABSOLUTE_PATH source BASE_DIRECTORY ${source_folder} NORMALIZE)
        cmake_path(RELATIVE_PATH source BASE_DIRECTORY ${PROJECT_SOURCE_DIR} OUTPUT_VARIABLE path)
        get_property(is_alone SOURCE ${source} TARGET_DIRECTORY ${target} PROPERTY SKIP_UNITY_BUILD_INCLUSION)
        if(is_alone OR NOT path MATCHES "^(core|reports|${unity_subfolders}|sim/[a-z]+)/.*\\.c$")
            continue()
        endif()
        set(folder ${CMAKE_MATCH_1})

        # An edit may add a name.
        set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${source})
        file(READ ${source} text)
        unity_scan("${text}")

        # The first file's feature macros apply to the whole group. glibc redefines one, so no file may repeat that.
        string(REGEX MATCHALL "\n#define _[A-Z_]+( [0-9L]+)?" features "${text}")
        if(features MATCHES _DEFAULT_SOURCE)
            continue()
        endif()
        set(settings "${folder} ${features}")
        foreach(property FAULTLINE_HEAT COMPILE_OPTIONS COMPILE_DEFINITIONS)
            get_property(value SOURCE ${source} TARGET_DIRECTORY ${target} PROPERTY ${property})
            string(APPEND settings " ${value}")
        endforeach()
        string(MD5 key "${settings}")

        set(fits OFF)
        foreach(candidate IN LISTS groups_of_${key})
            unity_check_fit(${candidate})
            if(fits)
                set(group ${candidate})
                break()
            endif()
        endforeach()
        if(NOT fits)
            string(MAKE_C_IDENTIFIER ${path} group) # A group has the name of its first file.
            string(REGEX REPLACE "_c$" "" group ${group})
            list(APPEND groups_of_${key} ${group})
            list(APPEND groups ${group})
        endif()
        list(APPEND ${group}_files ${source})
        list(APPEND ${group}_names ${names})
        list(APPEND ${group}_macros ${macros})
    endforeach()

    foreach(group ${groups})
        list(LENGTH ${group}_files count)
        if(count GREATER 1)
            unity_add_group(${target} ${group} ${${group}_files})
        endif()
    endforeach()
endfunction()
