#include "runtime/thread_priority.h"

#include <pthread.h>
#include <sched.h>

#include <future>

#include "runtime/scheduler.h"

namespace aerolith {
namespace {

[[gnu::noinline]] bool& has_idle_priority() {
    asm volatile("");
    thread_local bool is_lowered = false;
    return is_lowered;
}

/// A thread of normal priority that starts threads for those that have lowered theirs.
class ThreadStarter {
  public:
    /// REQUIRES: the first caller has normal priority.
    static ThreadStarter& instance() {
        static auto& starter = *new ThreadStarter();  // outlives every thread
        return starter;
    }

    std::thread start(std::function<void()> body) {
        const std::lock_guard one_at_a_time(mutex_);
        request_ = Request([&body] { return std::thread(std::move(body)); });
        std::future<std::thread> started = request_.get_future();
        has_request_ = true;
        service_->wake();
        return started.get();
    }

  private:
    using Request = std::packaged_task<std::thread()>;

    std::mutex mutex_;
    Request request_;
    std::atomic<bool> has_request_{false};
    const std::unique_ptr<Service> service_ = thread_scheduler().start_service({"starter"}, [this] {
        if (has_request_.exchange(false)) Request(std::move(request_))();
        return false;
    });
};

}  // namespace

void lower_thread_priority() {
    if (has_idle_priority()) return;
    ThreadStarter::instance();
    has_idle_priority() = true;
    const sched_param none{};
    // If a sandbox forbids the call, the thread keeps its priority, which is harmless.
    pthread_setschedparam(pthread_self(), SCHED_IDLE, &none);
}

std::thread start_thread(std::function<void()> body) {
    return has_idle_priority() ? ThreadStarter::instance().start(std::move(body))
                               : std::thread(std::move(body));
}

}  // namespace aerolith
