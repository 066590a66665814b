#include "types/xml/xpath_watchdog.h"

#include <chrono>
#include <climits>
#include <condition_variable>
#include <mutex>
#include <thread>
#include <vector>

#include "common/unmetered.h"

namespace aerolith {
namespace {

/// The thread that polls all running evaluations. It starts with the first evaluation and is never destroyed.
class XPathWatchdog {
  public:
    static XPathWatchdog& instance() {
        static auto* const watchdog = new XPathWatchdog;
        return *watchdog;
    }
    void add(const XPathWatch* watch) {
        const std::lock_guard lock(mutex_);
        watches_.push_back(watch);
        has_work_.notify_one();
    }
    void remove(const XPathWatch* watch) {
        const std::lock_guard lock(mutex_);
        std::erase(watches_, watch);
        was_used_ = true;
    }

  private:
    XPathWatchdog() { std::thread(&XPathWatchdog::run, this).detach(); }

    /// Keeps polling while short evaluations follow each other, so that they do not each wake the thread.
    [[noreturn]] void run() {
        constexpr std::chrono::milliseconds kInterval(20);
        for (;;) {
            std::this_thread::sleep_for(kInterval);
            std::unique_lock lock(mutex_);
            for (const XPathWatch* watch : watches_) watch->poll();
            has_work_.wait(lock, [&] { return was_used_ || !watches_.empty(); });
            was_used_ = false;
        }
    }

    std::mutex mutex_;
    std::condition_variable has_work_;
    std::vector<const XPathWatch*> watches_;
    bool was_used_ = false;
};

}  // namespace

XPathWatch::XPathWatch(unsigned long& step_limit) : step_limit_(step_limit) {
    step_limit_ = ULONG_MAX;
    const StatementUse* use = StatementMeter::running_use();
    if (!use) return;
    stop_ = &use->stop;
    const Unmetered shared_state;
    XPathWatchdog::instance().add(this);
}

XPathWatch::~XPathWatch() {
    if (stop_) XPathWatchdog::instance().remove(this);
}

void XPathWatch::poll() const {
    if (stop_->is_cancelled()) std::atomic_ref(step_limit_).store(1, std::memory_order_relaxed);
}

}  // namespace aerolith
