/* An idle server that prints a line every 100 ms. */
/* SPDX-License-Identifier: Apache-2.0 */
#include <netinet/in.h>
#include <unistd.h>

namespace store
{
static volatile int lines;

__attribute__((always_inline)) inline void inlined()
{
    lines = lines + 1;
}

__attribute__((noinline)) bool step(const char *text, size_t size)
{
    inlined();
    return write(1, text, size) > 0;
}

__attribute__((noinline)) void never()
{
    lines = 0;
}
} // namespace store

int main()
{
    const sockaddr_in address = {AF_INET, htons(80), {}, {}};
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    if (bind(listener, reinterpret_cast<const sockaddr *>(&address), sizeof address) != 0 ||
        listen(listener, SOMAXCONN) != 0) {
        store::never();
    }
    while (store::step("tick\n", 5)) {
        usleep(100000);
    }
}
