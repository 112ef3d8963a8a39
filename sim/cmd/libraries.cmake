# SPDX-License-Identifier: Apache-2.0
# Package files for pkg-config and CMake:
#   faultline         the adapter contract: <faultline/core.h>
#   faultline-core    the built-in core as a library: "core/library.h", -lfaultline_core
#   find_package(faultline COMPONENTS core)   the same, as faultline::core
#   find_package(faultline)                   all libraries, with their dependencies
install(FILES sim/guest/core.h DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/faultline)
file(RELATIVE_PATH to_prefix /${CMAKE_INSTALL_LIBDIR}/pkgconfig /)
file(CONFIGURE OUTPUT faultline.pc @ONLY CONTENT [=[
prefix=${pcfiledir}/@to_prefix@
includedir=${prefix}/@CMAKE_INSTALL_INCLUDEDIR@

Name: faultline
Description: Faultline's adapter contract for consensus implementations
Version: @PROJECT_VERSION@
Cflags: -I${includedir}
]=])
file(CONFIGURE OUTPUT faultline-core.pc @ONLY CONTENT [=[
prefix=${pcfiledir}/@to_prefix@
includedir=${prefix}/@CMAKE_INSTALL_INCLUDEDIR@
libdir=${prefix}/@CMAKE_INSTALL_LIBDIR@

Name: faultline-core
Description: A consensus core that needs no clock, file, socket or thread
Version: @PROJECT_VERSION@
Cflags: -I${includedir}/faultline
Libs: -L${libdir} -lfaultline_core
]=])
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/faultline.pc ${CMAKE_CURRENT_BINARY_DIR}/faultline-core.pc
    DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig)

set(cmake_folder ${CMAKE_INSTALL_LIBDIR}/cmake/faultline)
install(EXPORT faultline_core NAMESPACE faultline:: DESTINATION ${cmake_folder} FILE faultlineCoreTargets.cmake)
install(EXPORT faultline NAMESPACE faultline:: DESTINATION ${cmake_folder} FILE faultlineTargets.cmake)
file(CONFIGURE OUTPUT faultlineConfig.cmake @ONLY CONTENT [=[
include(CMakeFindDependencyMacro)
include("${CMAKE_CURRENT_LIST_DIR}/faultlineCoreTargets.cmake")
set(faultline_core_FOUND TRUE)
if("${faultline_FIND_COMPONENTS}" STREQUAL "core")
    return()
endif()
find_dependency(PkgConfig)
pkg_search_module(FAULTLINE_LUA REQUIRED IMPORTED_TARGET lua5.4 lua-5.4 lua54 lua>=5.4)
pkg_check_modules(FAULTLINE_ZSTD REQUIRED IMPORTED_TARGET libzstd)
pkg_check_modules(FAULTLINE_ZLIB REQUIRED IMPORTED_TARGET zlib)
pkg_check_modules(FAULTLINE_JANSSON REQUIRED IMPORTED_TARGET jansson)
pkg_check_modules(FAULTLINE_SQLITE REQUIRED IMPORTED_TARGET sqlite3)
pkg_check_modules(FAULTLINE_SECCOMP REQUIRED IMPORTED_TARGET libseccomp)
find_dependency(mimalloc CONFIG)
include("${CMAKE_CURRENT_LIST_DIR}/faultlineTargets.cmake")
]=])
include(CMakePackageConfigHelpers)
write_basic_package_version_file(faultlineConfigVersion.cmake COMPATIBILITY SameMajorVersion)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/faultlineConfig.cmake
    ${CMAKE_CURRENT_BINARY_DIR}/faultlineConfigVersion.cmake DESTINATION ${cmake_folder})
