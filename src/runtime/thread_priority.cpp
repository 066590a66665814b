#include "runtime/thread_priority.h"

#include <fmt/format.h>
#include <pthread.h>
#include <sched.h>
#include <time.h>
#include <unistd.h>

#include <fstream>
#include <future>
#include <map>
#include <utility>

#include "runtime/scheduler.h"

namespace aerolith {
namespace {

/// Whether a thread is known to have idle priority. Other threads clear it.
using IdleFlag = std::shared_ptr<std::atomic<bool>>;

/// Returns null if the calling thread has never lowered its priority.
[[gnu::noinline]] IdleFlag& own_idle_flag() {
    asm volatile("");
    thread_local IdleFlag flag;
    return flag;
}

/// The monotonic time before which may_lower_priority() returns false.
constinit std::atomic<std::int64_t> keeps_priority_until{0};

bool is_thread_runnable(pid_t thread) {
    std::string line;
    std::getline(std::ifstream(fmt::format("/proc/self/task/{}/stat", thread)), line);
    const std::size_t name_end = line.rfind(") ");
    return name_end != line.npos && line[name_end + 2] == 'R';
}

/// Watches the threads that have idle priority, and starts threads for them. Its own thread takes no mutex of another
/// component, which a starved thread could be holding.
class IdleThreads {
  public:
    /// REQUIRES: the first caller has normal priority.
    static IdleThreads& instance() {
        static auto& threads = *new IdleThreads();  // outlives every thread
        return threads;
    }

    IdleFlag add_caller() {
        Watched watched;
        pthread_getcpuclockid(pthread_self(), &watched.clock);
        const std::lock_guard lock(mutex_);
        watched_[gettid()] = watched;
        service_->wake();
        return watched.is_idle;
    }

    void restore() {
        const std::lock_guard lock(mutex_);
        for (const auto& [thread, watched] : watched_)
            if (cpu_nanos_of(watched) >= 0) raise(thread, watched);
    }

    std::thread start(std::function<void()> body) {
        const std::lock_guard one_at_a_time(start_mutex_);
        request_ = Request([&body] { return std::thread(std::move(body)); });
        std::future<std::thread> started = request_.get_future();
        has_request_ = true;
        service_->wake();
        return started.get();
    }

  private:
    using Request = std::packaged_task<std::thread()>;
    static constexpr std::chrono::milliseconds kCheckInterval{100};

    struct Watched {
        clockid_t clock{};
        IdleFlag is_idle = std::make_shared<std::atomic<bool>>(false);
        std::int64_t cpu_nanos = -1;
        std::int64_t progressed_at = 0;  ///< when the thread was last seen to have run, or to sleep
    };

    /// Returns -1 if the thread has ended.
    static std::int64_t cpu_nanos_of(const Watched& watched) {
        timespec time{};
        if (clock_gettime(watched.clock, &time) != 0) return -1;
        return time.tv_sec * 1'000'000'000 + time.tv_nsec;
    }

    static void raise(pid_t thread, const Watched& watched) {
        const sched_param none{};
        if (sched_setscheduler(thread, SCHED_OTHER, &none) == 0) *watched.is_idle = false;
    }

    struct Progress {
        std::int64_t cpu_nanos = 0;  ///< of all threads, since the last check
        std::int64_t runnable = 0;
    };

    /// Raises each thread that has not run for long, until its next lower_thread_priority().
    Progress check_threads(std::int64_t now) {
        constexpr std::int64_t kStuckNanos = 400'000'000;
        const std::lock_guard lock(mutex_);
        Progress progress;
        for (auto next = watched_.begin(); next != watched_.end();) {
            const auto current = next++;
            auto& [thread, watched] = *current;
            const std::int64_t used = cpu_nanos_of(watched);
            if (used < 0) {
                watched_.erase(current);
                continue;
            }
            const std::int64_t before = std::exchange(watched.cpu_nanos, used);
            const bool is_runnable = is_thread_runnable(thread);
            progress.runnable += is_runnable;
            if (before >= 0) progress.cpu_nanos += used - before;
            if (before != used || !is_runnable) watched.progressed_at = now;
            if (now - watched.progressed_at >= kStuckNanos) raise(thread, watched);
        }
        return progress;
    }

    /// One thread can be stuck behind a busy one of this process. Only a long shortage for all of them shows that other
    /// processes take all cores.
    bool step() {
        // Linux gives an idle thread 3/1027 of a core beside a busy thread. Any more shows that a core is sometimes free.
        constexpr std::int64_t kPeriodNanos = 1'500'000'000,
                               kStarvedNanosPerThread = kPeriodNanos / 200;
        constexpr std::int64_t kMinPauseNanos = 4'000'000'000, kMaxPauseNanos = 32'000'000'000;
        if (has_request_.exchange(false)) Request(std::move(request_))();
        const std::int64_t now = system_clock().monotonic_nanos();
        const Progress progress = check_threads(now);
        if (starved_since_ != 0) used_nanos_ += progress.cpu_nanos;
        if (used_nanos_ >= progress.runnable * kStarvedNanosPerThread) {
            starved_since_ = used_nanos_ = 0;
            return false;
        }
        if (starved_since_ == 0) starved_since_ = now;
        if (now - starved_since_ < kPeriodNanos) return false;
        starved_since_ = used_nanos_ = 0;
        const bool is_repeated = now - keeps_priority_until < pause_nanos_;
        pause_nanos_ = is_repeated ? std::min(2 * pause_nanos_, kMaxPauseNanos) : kMinPauseNanos;
        keeps_priority_until = now + pause_nanos_;
        restore();
        return false;
    }

    std::chrono::nanoseconds next_interval() {
        const std::lock_guard lock(mutex_);
        return watched_.empty() ? std::chrono::hours(1) : std::chrono::nanoseconds(kCheckInterval);
    }

    std::mutex mutex_, start_mutex_;
    std::map<pid_t, Watched> watched_;
    std::int64_t starved_since_ = 0, used_nanos_ = 0, pause_nanos_ = 0;
    Request request_;
    std::atomic<bool> has_request_{false};
    const std::unique_ptr<Service> service_ = thread_scheduler().start_service(
        {"idle watch", {}, kCheckInterval, [this] { return next_interval(); }},
        [this] { return step(); });
};

}  // namespace

bool may_lower_priority() {
    return system_clock().monotonic_nanos() >= keeps_priority_until;
}

void lower_thread_priority() {
    IdleFlag& is_idle = own_idle_flag();
    if ((is_idle && *is_idle) || !may_lower_priority()) return;
    if (!is_idle) is_idle = IdleThreads::instance().add_caller();
    *is_idle = true;
    const sched_param none{};
    // If a sandbox forbids the call, the thread keeps its priority, which is harmless.
    sched_setscheduler(0, SCHED_IDLE, &none);
}

void restore_thread_priorities() {
    IdleThreads::instance().restore();
}

std::thread start_thread(std::function<void()> body) {
    return own_idle_flag() ? IdleThreads::instance().start(std::move(body))
                           : std::thread(std::move(body));
}

}  // namespace aerolith
