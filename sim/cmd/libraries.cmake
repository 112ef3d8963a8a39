# SPDX-License-Identifier: Apache-2.0
# Package files for pkg-config and CMake:
#   faultline         the adapter contract: <faultline/core.h>
#   faultline-core    the built-in core as a library: "core/library.h", -lfaultline_core
#   find_package(faultline COMPONENTS core)   the same, as faultline::core
install(FILES sim/world/guest/core.h DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/faultline)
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
install(EXPORT faultline NAMESPACE faultline:: DESTINATION ${cmake_folder} FILE faultlineConfig.cmake)
include(CMakePackageConfigHelpers)
write_basic_package_version_file(faultlineConfigVersion.cmake COMPATIBILITY SameMajorVersion)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/faultlineConfigVersion.cmake DESTINATION ${cmake_folder})
