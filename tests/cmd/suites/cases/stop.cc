// SPDX-License-Identifier: Apache-2.0
#include <atomic>
#include <condition_variable>
#include <mutex>
#include <thread>

static std::mutex mutex;
static std::condition_variable changed;
static std::atomic<bool> stopping;

int main()
{
    std::thread worker([] {
        std::unique_lock<std::mutex> lock(mutex);
        changed.wait(lock, [] { return stopping.load(); });
    });
    stopping = true;
    changed.notify_all();
    worker.join();
}
