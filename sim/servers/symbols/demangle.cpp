/* SPDX-License-Identifier: Apache-2.0 */
#include <cxxabi.h>

extern "C" char *symbols_demangle(const char *name);

char *symbols_demangle(const char *name)
{
    return abi::__cxa_demangle(name, nullptr, nullptr, nullptr);
}
