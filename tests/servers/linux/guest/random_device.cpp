/* Prints a draw from C++'s random device, which prefers the processor's own generator. */
/* SPDX-License-Identifier: Apache-2.0 */
#include <cstdio>
#include <random>

int main()
{
    std::printf("%u\n", std::random_device()());
}
