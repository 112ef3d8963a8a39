// SPDX-License-Identifier: Apache-2.0
#include <atomic>
#include <thread>
static std::atomic<int> term;
int main()
{
    auto bump = [] { term = term + 1; };
    std::thread a(bump), b(bump);
    a.join();
    b.join();
    return term != 2;
}
