#include "runtime/scheduler.h"

#include <pthread.h>
#include <sched.h>

#include <atomic>
#include <condition_variable>
#include <mutex>
#include <thread>

#include "runtime/disk.h"
#include "runtime/random.h"
#include "runtime/spin_policy.h"
#include "runtime/thread_priority.h"

namespace aerolith {

namespace {

class ThreadService final : public Service {
  public:
    ThreadService(ServiceOptions options, std::function<bool()> step)
        : options_(std::move(options)), step_(std::move(step)) {
        thread_ = start_thread([this] { run(); });
        pthread_setname_np(thread_.native_handle(), options_.name.substr(0, 15).c_str());
    }
    ~ThreadService() override {
        stopping_.store(true);
        wake();
        thread_.join();
    }

    void wake() override {
        has_work_.store(true);
        if (!asleep_.load()) return;
        { std::lock_guard lock(mutex_); }  // avoids a lost wakeup
        signal_.notify_one();
    }

  private:
    void run() {
        std::int64_t every_nanos = std::chrono::nanoseconds(options_.every).count();
        std::int64_t last_step = system_clock().monotonic_nanos();
        SpinPolicy spin(options_.poll);
        while (!stopping_.load(std::memory_order_relaxed)) {
            std::int64_t now = system_clock().monotonic_nanos();
            bool due = every_nanos > 0 && now - last_step >= every_nanos;
            if (due || has_work_.exchange(false)) {
                last_step = now;
                while (step_()) spin.note_work();
                if (options_.next_interval) {
                    last_step = system_clock().monotonic_nanos();
                    every_nanos = std::max<std::int64_t>(options_.next_interval().count(), 1);
                }
                continue;
            }
            if (spin.spin()) continue;
            sleep(every_nanos > 0 ? last_step + every_nanos - now : -1);
        }
    }

    void sleep(std::int64_t nanos) {
        std::unique_lock lock(mutex_);
        asleep_.store(true);
        if (!has_work_.load() && !stopping_.load()) {
            if (nanos < 0) {
                signal_.wait(lock);
            } else {
                signal_.wait_for(lock, std::chrono::nanoseconds(nanos));
            }
        }
        asleep_.store(false);
    }

    ServiceOptions options_;
    std::function<bool()> step_;
    std::atomic<bool> has_work_{false};
    std::atomic<bool> asleep_{false};
    std::atomic<bool> stopping_{false};
    std::mutex mutex_;
    std::condition_variable signal_;
    std::thread thread_;
};

class ThreadScheduler final : public Scheduler {
  public:
    std::unique_ptr<Service> start_service(ServiceOptions options,
                                           std::function<bool()> step) override {
        return std::make_unique<ThreadService>(std::move(options), std::move(step));
    }
};

}  // namespace

Scheduler& thread_scheduler() {
    static ThreadScheduler& scheduler = *new ThreadScheduler();  // outlives every thread
    return scheduler;
}

Runtime& system_runtime() {
    static Runtime& runtime = *new Runtime{system_clock(), system_random(), system_disk(),
                                           thread_scheduler()};  // outlives every thread
    return runtime;
}

}  // namespace aerolith
