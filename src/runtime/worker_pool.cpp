#include "runtime/worker_pool.h"

#include <pthread.h>

#include <list>

#include "common/unmetered.h"
#include "runtime/cpu_turn.h"
#include "runtime/scheduler_wait.h"
#include "runtime/share_scheduler.h"
#include "runtime/thread_priority.h"
#include "runtime/yielding.h"

namespace aerolith {

/// The threads and the run queue. A thread needs one of `seats_` *seats* to run a task, and gives it up while it blocks
/// in block_thread(). So there can be more threads than seats.
class WorkerPool::Threads {
  public:
    /// The calling thread's relation to a pool.
    struct Membership {
        /// Only a thread from outside the pool ends with a seat. REQUIRES: it ends before the pool does.
        ~Membership() {
            Threads* const threads = seat_of;  // release_seat() clears the member
            if (!threads) return;
            const std::lock_guard lock(threads->mutex_);
            threads->release_seat();
            threads->wake_worker();
        }
        WorkerPool* pool = nullptr;  ///< null for a thread from outside
        Threads* seat_of = nullptr;
        std::uint64_t epoch = 0;  ///< in which the seat was taken
    };
    [[gnu::noinline]] static Membership& membership() {
        asm volatile("");
        thread_local Membership own;
        return own;
    }

    Threads(WorkerPool& pool, const std::string& name, std::size_t seats)
        : pool_(pool), name_(name.substr(0, 15)), seats_(seats) {
        const std::lock_guard lock(mutex_);
        for (std::size_t i = 0; i < seats; ++i) add_thread();
    }

    void stop() {
        std::unique_lock lock(mutex_);
        is_stopping_ = true;
        wake_.notify_all();
        ended_.wait(lock, [&] { return alive_ == 0; });
        lock.unlock();
        for (Worker& worker : workers_) worker.thread.join();
    }

    void post(Tenant* tenant, std::function<void()> task) {
        FairFlow& flow = flow_of(tenant);
        const std::int64_t now = system_clock().monotonic_nanos();
        const std::lock_guard lock(mutex_);
        push(flow, {std::move(task), nullptr, tenant, now});
        if (!is_yielding || membership().pool != &pool_) wake_worker();
    }

    /// `sleep` may be empty.
    void block(const StatementUse& use, const std::function<void()>& sleep) {
        constexpr std::chrono::milliseconds kCancelCheck{20};
        // The caller may hold a mutex for which the seated tasks wait, so it continues without a seat after this time.
        constexpr std::chrono::milliseconds kMaxWaitForSeat{500};
        const Unmetered unmetered;
        Tenant* tenant = use.tenant;
        FairFlow& flow = flow_of(tenant);
        Membership& own = membership();
        std::unique_lock lock(mutex_);
        const bool is_seated = own.seat_of == this && own.epoch == epoch_;
        if (blocked_ < kMaxBlocked && !is_stopping_ && (sleep || !is_seated || !queue_.empty())) {
            release_seat();
            ++blocked_;
            if (sleep) {
                wake_worker();
                lock.unlock();
                sleep();
                lock.lock();
            }
            const auto waiter = std::make_shared<BlockedThread>();
            push(flow, {nullptr, waiter, tenant, system_clock().monotonic_nanos()});
            const SchedulerWait shown(is_crowded() ? &use : nullptr, WaitEvent::kCpuQueue);
            wake_worker();
            const Deadline deadline = Deadline::after(kMaxWaitForSeat);
            while (waiter->epoch == 0 && !use.stop.is_cancelled() && !deadline.passed())
                waiter->signal.wait_for(lock, kCancelCheck);
            waiter->has_left = true;
            --blocked_;
            if (waiter->epoch != 0) own.seat_of = this, own.epoch = waiter->epoch;
        }
        const bool lowers = lowers_priority;
        lock.unlock();
        if (lowers) lower_thread_priority();
    }

    void supervise(bool shared) {
        // Threads with idle priority are often kept from running for a while.
        constexpr int kCallsUntilStalled = 1, kLoweredCallsUntilStalled = 5;
        std::unique_lock lock(mutex_);
        is_shared = shared;
        set_lowered(shared && may_lower_priority());
        stalled_calls_ = !queue_.empty() && begun_ == begun_before_ ? stalled_calls_ + 1 : 0;
        begun_before_ = begun_;
        if (stalled_calls_ >= (lowers_priority ? kLoweredCallsUntilStalled : kCallsUntilStalled) &&
            alive_ < seats_ + blocked_ + kMaxUnseated) {
            stalled_calls_ = 0;
            free_all_seats();
        }
        workers_.remove_if([](Worker& worker) {
            // Not joined, because a thread with idle priority may take long to exit.
            if (worker.has_ended) worker.thread.detach();
            return worker.has_ended;
        });
    }

    bool is_crowded() const {
        const std::size_t waiting = queued.load(std::memory_order_relaxed);
        return waiting >= (is_shared.load(std::memory_order_relaxed) ? 1 : 2) * seats_;
    }

    std::atomic<std::size_t> queued{0};
    std::atomic<bool> is_shared{false}, lowers_priority{false};

  private:
    static constexpr std::size_t kMaxBlocked = 256, kMaxUnseated = 64;

    struct BlockedThread {
        std::condition_variable signal;
        std::uint64_t epoch = 0;  // set when the thread gets a seat
        bool has_left = false;
    };
    /// Either a task, or a thread that waits for a seat.
    struct Entry {
        std::function<void()> task;
        std::shared_ptr<BlockedThread> thread;
        Tenant* tenant;
        std::int64_t queued_at;
    };
    struct Worker {
        std::thread thread;
        bool has_ended = false;
    };

    FairFlow& flow_of(Tenant* tenant) {
        if (!tenant) return own_flow_;
        // ShareScheduler::tick() wakes fibers while it holds the mutex that of() may need.
        ShareSchedule* known = tenant->share.schedule.load(std::memory_order_acquire);
        return (known ? *known : ShareScheduler::of(tenant->share)).flow;
    }

    void work(Worker& worker, std::uint64_t generation) {
        constexpr std::chrono::seconds kSurplusIdleTime{1};
        Membership& own = membership();
        own.pool = &pool_;
        std::unique_lock lock(mutex_);
        if (generation == generation_) --idle_;
        while (generation == generation_) {
            if (queue_.empty() || !has_free_seat()) {
                if (is_stopping_) break;
                ++idle_;
                bool is_surplus = false;
                if (alive_ > seats_)
                    is_surplus = wake_.wait_for(lock, kSurplusIdleTime) == std::cv_status::timeout;
                else
                    wake_.wait(lock);
                if (generation == generation_) --idle_;
                if (is_surplus && alive_ > seats_ + blocked_) break;
                continue;
            }
            const std::int64_t now = system_clock().monotonic_nanos();
            Entry entry = queue_.pop(now);
            queued.store(queue_.size(), std::memory_order_relaxed);
            if (entry.thread && entry.thread->has_left) continue;
            ++begun_, ++seated_;
            if (entry.tenant) entry.tenant->usage.wait_nanos += now - entry.queued_at;
            if (entry.thread) {
                entry.thread->epoch = epoch_;
                entry.thread->signal.notify_one();
                continue;
            }
            own.seat_of = this, own.epoch = epoch_;
            wake_worker();
            const bool lowers = lowers_priority;
            lock.unlock();
            if (lowers) lower_thread_priority();
            begin_turn(entry.tenant, false);
            entry.task();
            entry.task = nullptr;
            end_turn();
            if (!entry.tenant) own_flow_.cpu_nanos += system_clock().monotonic_nanos() - now;
            lock.lock();
            release_seat();
        }
        wake_worker();
        worker.has_ended = true;
        if (--alive_ == 0) ended_.notify_all();
    }

    // The following methods require that the mutex is held.

    bool has_free_seat() const { return seated_ < seats_ || is_stopping_; }

    void push(FairFlow& flow, Entry entry) {
        const std::int64_t now = entry.queued_at;
        queue_.push(flow, std::move(entry), now);
        queued.store(queue_.size(), std::memory_order_relaxed);
    }

    void add_thread() {
        Worker& worker = workers_.emplace_back();
        worker.thread =
            start_thread([this, &worker, generation = generation_] { work(worker, generation); });
        pthread_setname_np(worker.thread.native_handle(), name_.c_str());
        ++alive_, ++idle_;
    }

    void wake_worker() {
        if (queue_.empty() || !has_free_seat()) return;
        if (idle_ > 0)
            wake_.notify_one();
        else if (!is_stopping_ || alive_ > 0)
            add_thread();
    }

    void release_seat() {
        Membership& own = membership();
        if (std::exchange(own.seat_of, nullptr) == this && own.epoch == epoch_) --seated_;
    }

    /// The running tasks continue without a seat.
    void free_all_seats() {
        ++epoch_;
        seated_ = 0;
        wake_worker();
    }

    void set_lowered(bool lowers) {
        if (!lowers_priority.exchange(lowers) || lowers) return;
        restore_thread_priorities();
        // That may not be permitted, so the threads end after their tasks, and new ones replace them.
        ++generation_;
        idle_ = 0;
        wake_.notify_all();
        free_all_seats();
    }

    WorkerPool& pool_;
    const std::string name_;
    const std::size_t seats_;
    FairFlow own_flow_;  // the node's own work

    std::mutex mutex_;
    std::condition_variable wake_, ended_;
    FairQueue<Entry> queue_;
    std::list<Worker> workers_;
    bool is_stopping_ = false;
    // `idle_` includes the threads that are starting, and `blocked_` those from outside the pool.
    std::size_t alive_ = 0, idle_ = 0, blocked_ = 0, seated_ = 0;
    // Seats of an earlier epoch, and threads of an earlier generation, no longer count.
    std::uint64_t epoch_ = 1, generation_ = 1;
    // The number of entries started so far, and that number at the last supervise().
    std::uint64_t begun_ = 0, begun_before_ = 0;
    int stalled_calls_ = 0;
};

WorkerPool::WorkerPool(const std::string& name, std::size_t threads)
    : threads_(std::make_unique<Threads>(*this, name, threads)) {
    timer_thread_ = std::thread([this] { run_timers(); });
}

WorkerPool::~WorkerPool() {
    threads_->stop();
    {
        std::lock_guard lock(timer_mutex_);
        timers_stopping_ = true;
    }
    timer_wake_.notify_all();
    timer_thread_.join();
}

WorkerPool* WorkerPool::of_thread() {
    return Threads::membership().pool;
}

void WorkerPool::post(std::function<void()> task) {
    threads_->post(turn_tenant(), std::move(task));
}

void WorkerPool::post_for(Tenant* tenant, std::function<void()> task) {
    threads_->post(tenant, std::move(task));
}

void WorkerPool::supervise(bool is_shared) {
    threads_->supervise(is_shared);
}

bool WorkerPool::is_shared() const {
    return threads_->is_shared.load(std::memory_order_relaxed);
}

bool WorkerPool::is_crowded() const {
    return threads_->is_crowded();
}

std::size_t WorkerPool::queued() const {
    return threads_->queued;
}

bool WorkerPool::has_idle_priority() const {
    return threads_->lowers_priority;
}

void WorkerPool::give_way(const StatementUse& use) {
    threads_->block(use, nullptr);
}

void WorkerPool::block_thread(const StatementUse& use, const std::function<void()>& sleep) {
    threads_->block(use, sleep);
}

TimerId WorkerPool::schedule_after(std::chrono::nanoseconds delay, std::function<void()> task) {
    std::lock_guard lock(timer_mutex_);
    TimerId id = next_timer_++;
    std::int64_t due = clock().monotonic_nanos() + delay.count();
    timers_.emplace(std::pair(due, id), std::move(task));
    timer_due_.emplace(id, due);
    timer_wake_.notify_one();
    return id;
}

void WorkerPool::cancel_timer(TimerId id) {
    std::lock_guard lock(timer_mutex_);
    auto found = timer_due_.find(id);
    if (found == timer_due_.end()) return;
    timers_.erase({found->second, id});
    timer_due_.erase(found);
}

// Timer tasks run under the lock, so that cancel_timer() waits for one that is running. This is safe because they are
// short (they wake a fiber) and do not schedule timers.
void WorkerPool::run_timers() {
    std::unique_lock lock(timer_mutex_);
    while (!timers_stopping_) {
        if (timers_.empty()) {
            timer_wake_.wait(lock);
            continue;
        }
        auto first = timers_.begin();
        std::int64_t left = first->first.first - clock().monotonic_nanos();
        if (left > 0) {
            timer_wake_.wait_for(lock, std::chrono::nanoseconds(left));
            continue;
        }
        std::function<void()> task = std::move(first->second);
        timer_due_.erase(first->first.second);
        timers_.erase(first);
        task();
    }
}

void WorkerPool::run_and_wait(const std::function<void()>& task) {
    Event done;
    post([&] {
        task();
        done.set();
    });
    wait_uninterrupted(done);
}

}  // namespace aerolith
