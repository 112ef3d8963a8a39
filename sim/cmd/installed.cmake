# SPDX-License-Identifier: Apache-2.0
# Installs the scenarios, the manual, the man page and shell completions; configures `cpack -G DEB`.
set(generated ${CMAKE_CURRENT_BINARY_DIR}/generated)
file(MAKE_DIRECTORY ${generated})
# Regenerated after every link, so that they match the program's options.
add_custom_command(TARGET faultline POST_BUILD
    COMMAND sh ${PROJECT_SOURCE_DIR}/sim/cmd/generate_help.sh ${generated} ${CMAKE_CROSSCOMPILING_EMULATOR}
        $<TARGET_FILE:faultline> VERBATIM)
install(FILES ${generated}/man.gz DESTINATION ${CMAKE_INSTALL_MANDIR}/man1 RENAME faultline.1.gz)
install(FILES ${generated}/bash DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions RENAME faultline)
install(FILES ${generated}/zsh DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/vendor-completions RENAME _faultline)
install(FILES ${generated}/fish DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d RENAME faultline.fish)
install(DIRECTORY scenarios DESTINATION ${CMAKE_INSTALL_DATADIR}/faultline
    USE_SOURCE_PERMISSIONS # A driver may start a script beside it.
    REGEX "/scenarios/[a-z]+\\.sh$" EXCLUDE
    REGEX "/manual/site$" EXCLUDE
    REGEX "\\.(gitignore|so|o)$" EXCLUDE
    REGEX "/cores/.*(include|etcd-raft|__pycache__)$" EXCLUDE) # Build products.
# The manual links to the other folders' pages, such as the methods of its measurements.
file(GLOB_RECURSE pages RELATIVE ${PROJECT_SOURCE_DIR} core/*.md reports/*.md sim/*.md tests/*.md)
foreach(page README.md LICENSE ${pages})
    cmake_path(GET page PARENT_PATH folder)
    install(FILES ${page} DESTINATION ${CMAKE_INSTALL_DATADIR}/faultline/${folder})
endforeach()
# scenarios/build.sh renders it, so that a build does not need MkDocs.
install(DIRECTORY ${generated}/html DESTINATION ${CMAKE_INSTALL_DATADIR}/doc/faultline OPTIONAL)

# The licence, under the name that Debian looks for.
file(CONFIGURE OUTPUT ${generated}/copyright @ONLY CONTENT [=[
Format: https://www.debian.org/doc/packaging-manuals/copyright-format/1.0/
Upstream-Name: faultline

Files: *
Copyright: 2026 Faultline's authors
License: Apache-2.0
 On Debian systems the text is in /usr/share/common-licenses/Apache-2.0.

Files: html/search/lunr.js
Copyright: Oliver Nightingale
License: Expat
 Permission is hereby granted, free of charge, to any person obtaining a
 copy of this software and associated documentation files (the
 "Software"), to deal in the Software without restriction, including
 without limitation the rights to use, copy, modify, merge, publish,
 distribute, sublicense, and/or sell copies of the Software, and to
 permit persons to whom the Software is furnished to do so, subject to
 the following conditions:
 .
 The above copyright notice and this permission notice shall be included
 in all copies or substantial portions of the Software.
 .
 THE SOFTWARE IS PROVIDED "AS IS", WITHOUT WARRANTY OF ANY KIND, EXPRESS
 OR IMPLIED, INCLUDING BUT NOT LIMITED TO THE WARRANTIES OF
 MERCHANTABILITY, FITNESS FOR A PARTICULAR PURPOSE AND NONINFRINGEMENT.
 IN NO EVENT SHALL THE AUTHORS OR COPYRIGHT HOLDERS BE LIABLE FOR ANY
 CLAIM, DAMAGES OR OTHER LIABILITY, WHETHER IN AN ACTION OF CONTRACT,
 TORT OR OTHERWISE, ARISING FROM, OUT OF OR IN CONNECTION WITH THE
 SOFTWARE OR THE USE OR OTHER DEALINGS IN THE SOFTWARE.
]=])
string(TIMESTAMP day "%a, %d %b %Y 00:00:00 +0000" UTC)
file(CONFIGURE OUTPUT ${generated}/changelog @ONLY CONTENT [=[
faultline (@PROJECT_VERSION@) unstable; urgency=medium

  * Built from source; see the git history for changes.

 -- @FAULTLINE_CONTACT@  @day@
]=])
execute_process(COMMAND gzip -9nkf ${generated}/changelog COMMAND_ERROR_IS_FATAL ANY)

# The README is installed in doc/faultline, so its links must lead from there to the installed scenarios.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS README.md)
file(READ README.md readme)
string(REPLACE "](scenarios/" "](../../faultline/scenarios/" readme "${readme}")
file(WRITE ${generated}/README.md "${readme}")
install(FILES ${generated}/copyright ${generated}/changelog.gz ${generated}/README.md LICENSE
    DESTINATION ${CMAKE_INSTALL_DATADIR}/doc/faultline)

set(CPACK_PACKAGE_NAME faultline)
set(CPACK_PACKAGE_CONTACT ${FAULTLINE_CONTACT})
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "deterministic simulation testing for consensus systems")
set(CPACK_PACKAGE_DESCRIPTION
    "Runs a consensus system on a simulated network, disk and clock, injects faults
from Lua scenarios, and checks safety and liveness. A seed replays any run.")
set(CPACK_DEBIAN_PACKAGE_RECOMMENDS "gnuplot-nox | gnuplot, curl, python3")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION devel)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
# For --server etcd. Not recommended, because installing them starts a service.
set(CPACK_DEBIAN_PACKAGE_SUGGESTS "etcd-server, etcd-client")
include(CPack)
