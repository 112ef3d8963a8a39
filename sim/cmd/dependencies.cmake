# SPDX-License-Identifier: Apache-2.0
# Finds every library before anything is compiled. Each lowest version has the newest function that Faultline calls.
# scenarios/install.sh and scenarios/environment.yml name the packages.

# conda's compiler finds its environment's libraries by itself, but CMake would prefer the system's.
cmake_path(GET CMAKE_C_COMPILER PARENT_PATH compiler_folder)
if(EXISTS ${compiler_folder}/../conda-meta)
    cmake_path(GET compiler_folder PARENT_PATH environment)
    list(APPEND CMAKE_PREFIX_PATH ${environment})
endif()

find_package(PkgConfig REQUIRED)
# Distributions name Lua differently, and plain "lua" can be any version.
pkg_search_module(FAULTLINE_LUA IMPORTED_TARGET lua5.4 lua-5.4 lua54 lua>=5.4)
if(NOT FAULTLINE_LUA_VERSION MATCHES "^5\\.4")
    unset(FAULTLINE_LUA_FOUND CACHE)
    message(FATAL_ERROR "pkg-config finds no Lua 5.4 as lua5.4, lua-5.4, lua54 or lua; install its development files")
endif()

pkg_check_modules(FAULTLINE_ARCHIVE REQUIRED IMPORTED_TARGET libarchive>=3.3.3 libcrypto) # zstd's filter.
pkg_check_modules(FAULTLINE_ELFUTILS REQUIRED IMPORTED_TARGET libdw>=0.171 libelf) # dwarf_get_units.
pkg_check_modules(FAULTLINE_GRPC REQUIRED IMPORTED_TARGET libnghttp2>=1.12 libprotobuf-c openssl>=3.0)
pkg_check_modules(FAULTLINE_JANSSON REQUIRED IMPORTED_TARGET jansson>=2.14) # json_object_getn.
pkg_check_modules(FAULTLINE_LIBEDIT REQUIRED IMPORTED_TARGET libedit)
pkg_check_modules(FAULTLINE_SECCOMP REQUIRED IMPORTED_TARGET libseccomp)
pkg_check_modules(FAULTLINE_YAML REQUIRED IMPORTED_TARGET yaml-0.1)
pkg_check_modules(FAULTLINE_ZLIB REQUIRED IMPORTED_TARGET zlib)
pkg_check_modules(FAULTLINE_ZSTD REQUIRED IMPORTED_TARGET libzstd>=1.4) # ZSTD_compress2.
find_package(Iconv REQUIRED) # glibc has it, but conda-forge's header belongs to GNU libiconv.

# SQLite is the largest, and few commands need it. Linked statically, it costs nothing at the start.
set(suffixes ${CMAKE_FIND_LIBRARY_SUFFIXES})
set(CMAKE_FIND_LIBRARY_SUFFIXES .a ${suffixes})
pkg_check_modules(FAULTLINE_SQLITE REQUIRED IMPORTED_TARGET sqlite3>=3.36) # sqlite3_deserialize.
set(CMAKE_FIND_LIBRARY_SUFFIXES ${suffixes})

if(NOT FAULTLINE_SANITIZE)
    find_package(mimalloc CONFIG REQUIRED)
endif()
