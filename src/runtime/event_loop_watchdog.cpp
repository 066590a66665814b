#include "runtime/event_loop_watchdog.h"

#include <pthread.h>

#include <algorithm>

#include "runtime/io_executor.h"

namespace aerolith {

EventLoopWatchdog& EventLoopWatchdog::instance() {
    static EventLoopWatchdog& watch =
        *new EventLoopWatchdog();  // it and its thread outlive every loop
    return watch;
}

EventLoopWatchdog::EventLoopWatchdog() {
    std::thread thread([this] { run(); });
    pthread_setname_np(thread.native_handle(), "loop watch");
    thread.detach();
}

void EventLoopWatchdog::add(IoExecutor& loop) {
    EventLoopWatchdog& watch = instance();
    std::lock_guard lock(watch.mutex_);
    watch.loops_.push_back(&loop);
    watch.added_.notify_all();
}

void EventLoopWatchdog::remove(IoExecutor& loop) {
    EventLoopWatchdog& watch = instance();
    std::lock_guard lock(watch.mutex_);
    std::erase(watch.loops_, &loop);
}

void EventLoopWatchdog::run() {
    // Each wakeup costs other threads about 10 us, so check less often when the loops are idle.
    constexpr std::chrono::milliseconds kOften{10}, kSeldom{50};
    constexpr int kQuiet = 20;
    int quiet = 0;
    std::unique_lock lock(mutex_);
    for (;;) {
        added_.wait(lock, [&] { return !loops_.empty(); });
        lock.unlock();
        std::this_thread::sleep_for(quiet < kQuiet ? kOften : kSeldom);
        lock.lock();
        bool moves = false;
        for (IoExecutor* loop : loops_) moves |= loop->look();
        quiet = moves ? 0 : quiet + 1;
    }
}

}  // namespace aerolith
