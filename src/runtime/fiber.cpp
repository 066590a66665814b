#include "runtime/fiber.h"

#include <cxxabi.h>
#include <sys/mman.h>

#include <boost/context/fiber.hpp>
#include <span>
#include <vector>

#include "common/assert.h"
#include "common/memory_charge.h"
#include "common/statement_meter.h"
#include "runtime/cpu_turn.h"
#include "runtime/fault_report.h"
#include "runtime/loop_visit.h"
#include "runtime/worker_pool.h"
#include "runtime/yielding.h"

#if defined(__SANITIZE_ADDRESS__)
#include <sanitizer/asan_interface.h>
#include <sanitizer/common_interface_defs.h>
#endif
#if defined(__SANITIZE_THREAD__)
#include <sanitizer/tsan_interface.h>
#endif

namespace aerolith {

namespace {

/// Below each stack is a reserve that is made accessible on overflow, and below that a guard region that is larger than
/// any stack frame.
constexpr std::size_t kReserveBytes = 256 * 1024, kForbiddenBytes = 1024 * 1024;
constexpr std::size_t kGuardBytes = kForbiddenBytes + kReserveBytes;

/// Stacks of finished fibers, kept mapped for the next ones of the same thread. A group commit ends hundreds of fibers
/// at once, and unmapping a stack interrupts every core, so the pool keeps as many as it has recently needed.
class StackPool {
  public:
    ~StackPool() { release_oldest(free_.size()); }
    char* take() {
        if (!free_.empty()) {
            char* base = free_.back();
            free_.pop_back();
            unused_ = std::min(unused_, free_.size());
            return base;
        }
        void* base = mmap(nullptr, Fiber::kStackBytes + kGuardBytes, PROT_READ | PROT_WRITE,
                          MAP_PRIVATE | MAP_ANONYMOUS | MAP_STACK | MAP_NORESERVE, -1, 0);
        ASSERT(base != MAP_FAILED);
        ASSERT(mprotect(base, kGuardBytes, PROT_NONE) == 0);
        return static_cast<char*>(base);
    }
    void give(char* base) {
        free_.push_back(base);
        if (free_.size() <= kAlwaysKept) return;
        if (free_.size() > kMaxKept) release_oldest(1);
        const std::int64_t now = system_clock().monotonic_nanos();
        if (now - trimmed_at_ < kTrimIntervalNanos) return;
        trimmed_at_ = now;
        release_oldest(std::min(unused_, free_.size() - kAlwaysKept));
        unused_ = free_.size();
    }

  private:
    static constexpr std::size_t kAlwaysKept = 64, kMaxKept = 512;
    static constexpr std::int64_t kTrimIntervalNanos = 200'000'000;

    void release_oldest(std::size_t count) {
        for (char* base : std::span(free_).first(count))
            munmap(base, Fiber::kStackBytes + kGuardBytes);
        free_.erase(free_.begin(), free_.begin() + static_cast<std::ptrdiff_t>(count));
        unused_ -= std::min(unused_, count);
    }

    std::vector<char*> free_;
    std::size_t unused_ = 0;  // the oldest stacks, which no fiber has taken since `trimmed_at_`
    std::int64_t trimmed_at_ = 0;
};

thread_local StackPool stack_pool;
thread_local Fiber* running_fiber = nullptr;
thread_local LoopOwnership* own_seat = nullptr;
thread_local FiberExecutor* refuge_of_seat = nullptr;  // of the fiber that has last left `own_seat`

// Not inlined: see Fiber::current().
[[gnu::noinline]] LoopOwnership* current_seat() {
    asm volatile("");
    return own_seat;
}

}  // namespace

/// The C++ runtime's per-thread exception state (Itanium C++ ABI, 2.2.2). A destructor may park the fiber during
/// unwinding, so each fiber has its own copy.
struct ExceptionState {
    void* caught = nullptr;
    unsigned int uncaught = 0;
};

/// The two sides of a context switch. Sanitizers track the current stack and must be notified of each switch.
struct Fiber::Context {
    struct Allocator {
        Context* context;
        boost::context::stack_context allocate() {
            context->stack_base = stack_pool.take();
            boost::context::stack_context stack;
            stack.size = kStackBytes;
            stack.sp = context->stack_base + kGuardBytes + kStackBytes;
            return stack;
        }
        void deallocate(boost::context::stack_context& stack) {
            char* base = static_cast<char*>(stack.sp) - kStackBytes - kGuardBytes;
            if (context->reserve_is_open) mprotect(base, kGuardBytes, PROT_NONE);
#if defined(__SANITIZE_ADDRESS__)
            __asan_unpoison_memory_region(base + kForbiddenBytes, kReserveBytes + kStackBytes);
#endif
            stack_pool.give(base);
        }
    };

    boost::context::fiber inside;
    boost::context::fiber outside;
    char* stack_base = nullptr;
    bool done = false;
    bool reserve_is_open = false;
    ExceptionState exceptions;
    StatementMeter* meter = nullptr;
    MemoryCharge deep_stack;
#if defined(__SANITIZE_ADDRESS__)
    const void* outside_stack = nullptr;
    std::size_t outside_size = 0;
#endif
#if defined(__SANITIZE_THREAD__)
    void* tsan_inside = __tsan_create_fiber(0);
    void* tsan_outside = nullptr;
    ~Context() {
        __tsan_destroy_fiber(tsan_inside);
    }
#endif

    void switch_in() {
#if defined(__SANITIZE_ADDRESS__)
        void* fake_stack = nullptr;
        __sanitizer_start_switch_fiber(&fake_stack, stack_base + kForbiddenBytes,
                                       kReserveBytes + kStackBytes);
#endif
#if defined(__SANITIZE_THREAD__)
        tsan_outside = __tsan_get_current_fiber();
        __tsan_switch_to_fiber(tsan_inside, 0);
#endif
        auto& exceptions_here = *reinterpret_cast<ExceptionState*>(abi::__cxa_get_globals());
        std::swap(exceptions_here, exceptions);
        StatementMeter* const outer_meter = StatementMeter::exchange(meter);
        inside = std::move(inside).resume();
        meter = StatementMeter::exchange(outer_meter);
        std::swap(exceptions_here, exceptions);
#if defined(__SANITIZE_ADDRESS__)
        __sanitizer_finish_switch_fiber(fake_stack, nullptr, nullptr);
#endif
    }
    /// Charges a deep stack to its statement, and releases the pages that deeper calls have left behind. Called on the
    /// fiber before it is suspended or ends, because its stack then stays resident for any length of time.
    void account_for_stack() {
#if !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)
        constexpr std::size_t kShallowBytes = 128 * 1024, kProbeWords = 128, kPageBytes = 4096;
        char* const bottom = stack_base + kGuardBytes;
        const auto depth = static_cast<std::size_t>(bottom + kStackBytes -
                                                    static_cast<char*>(__builtin_frame_address(0)));
        const StatementUse* use = depth > kShallowBytes ? StatementMeter::running_use() : nullptr;
        if (use || deep_stack.bytes() > 0)
            deep_stack =
                use ? MemoryCharge(*use, static_cast<std::int64_t>(depth)) : MemoryCharge();
        // A page that was never written reads as zeros, and does not become resident by that.
        const std::size_t kept = std::max(kShallowBytes, (depth / kPageBytes + 3) * kPageBytes);
        if (kept >= kStackBytes) return;
        const auto* probe = reinterpret_cast<const std::uint64_t*>(bottom + kStackBytes - kept);
        std::uint64_t written = 0;
        for (const std::uint64_t* word = probe - kProbeWords; word < probe; ++word)
            written |= *word;
        if (written) madvise(bottom, kStackBytes - kept, MADV_DONTNEED);
#endif
    }
    void switch_out() {
        account_for_stack();
#if defined(__SANITIZE_ADDRESS__)
        void* fake_stack = nullptr;
        __sanitizer_start_switch_fiber(&fake_stack, outside_stack, outside_size);
#endif
#if defined(__SANITIZE_THREAD__)
        __tsan_switch_to_fiber(tsan_outside, 0);
#endif
        outside = std::move(outside).resume();
#if defined(__SANITIZE_ADDRESS__)
        __sanitizer_finish_switch_fiber(fake_stack, &outside_stack, &outside_size);
#endif
    }
    void entered() {
#if defined(__SANITIZE_ADDRESS__)
        __sanitizer_finish_switch_fiber(nullptr, &outside_stack, &outside_size);
#endif
    }
    void leaving_for_good() {
        account_for_stack();
        done = true;
#if defined(__SANITIZE_ADDRESS__)
        __sanitizer_start_switch_fiber(nullptr, outside_stack, outside_size);
#endif
#if defined(__SANITIZE_THREAD__)
        __tsan_switch_to_fiber(tsan_outside, 0);
#endif
    }
};

Fiber::Fiber(FiberExecutor& executor, std::function<void()> body)
    : context_(std::make_unique<Context>()), executor_(&executor) {
    Context* context = context_.get();
    context->inside = boost::context::fiber(
        std::allocator_arg, Context::Allocator{context},
        [context, body = std::move(body)](boost::context::fiber&& outside) mutable {
            context->entered();
            context->outside = std::move(outside);
            body();
            body = nullptr;
            context->leaving_for_good();
            return std::move(context->outside);
        });
}

Fiber::~Fiber() = default;

void Fiber::start(FiberExecutor& executor, std::function<void()> body) {
    executor.post(
        [&executor, body = std::move(body)]() mutable { start_here(executor, std::move(body)); });
}

void Fiber::start_here(FiberExecutor& executor, std::function<void()> body) {
    (new Fiber(executor, std::move(body)))->run();
}

// Not inlined: a fiber may move to another thread between two calls, so the compiler must not cache the thread-local's
// address.
[[gnu::noinline]] Fiber* Fiber::current() {
    asm volatile("");
    return running_fiber;
}

void Fiber::run() {
    use_signal_stack();
    for (;;) {
        state_.exchange(State::kRunning, std::memory_order_acq_rel);
        Fiber* caller = running_fiber;
        running_fiber = this;
        slice_start_ = 0;
        begin_turn(scheduling_.tenant, scheduling_.is_displaced || !WorkerPool::of_thread());
        context_->switch_in();
        if (own_seat) (void)own_seat->return_to();
        scheduling_.tenant = end_turn();
        running_fiber = caller;
        if (context_->done) {
            delete this;
            return;
        }
        if (next_executor_) {
            is_yielding = !caller && next_executor_ == executor_;
            executor_ = std::exchange(next_executor_, nullptr);
            executor_->post_for(scheduling_.tenant, [this] { run(); });
            is_yielding = false;
            return;
        }
        State expected = State::kRunning;
        // Once parked, another thread may run and even destroy this fiber.
        if (state_.compare_exchange_strong(expected, State::kParked, std::memory_order_acq_rel))
            return;
    }
}

void Fiber::set_thread_loop(LoopOwnership* seat) {
    own_seat = seat;
}

// These two are not inlined: see Fiber::current().
[[gnu::noinline]] void Fiber::leave_loop(FiberExecutor& refuge) {
    refuge_ = refuge_of_seat = &refuge;
    if (LoopOwnership* seat = current_seat()) seat->leave();
}

[[gnu::noinline]] LoopVisit::LoopVisit() {
    if (running_fiber && own_seat && (own_seat->is_away() || own_seat->is_taken()))
        refuge_ = refuge_of_seat;
}

FiberExecutor& Fiber::executor() {
    LoopOwnership* seat = refuge_ ? current_seat() : nullptr;
    if (seat && !seat->return_to()) executor_ = refuge_;
    return *executor_;
}

FiberExecutor* Fiber::refuge_if_loop_is_taken() const {
    const LoopOwnership* seat = current_seat();
    return seat && seat->is_taken() ? refuge_ : nullptr;
}

void Fiber::park() {
    ASSERT(current() == this);
    context_->switch_out();
}

void Fiber::unpark() {
    if (state_.exchange(State::kNotified, std::memory_order_acq_rel) != State::kParked) return;
    executor_->post_for(scheduling_.tenant, [this] { run(); });
}

void Fiber::move_to(FiberExecutor& executor) {
    ASSERT(current() == this);
    next_executor_ = &executor;
    context_->switch_out();
}

void Fiber::yield() {
    move_to(*executor_);
}

std::chrono::nanoseconds Fiber::slice_time() {
    std::int64_t now = executor_->clock().monotonic_nanos();
    if (slice_start_ == 0) slice_start_ = now;
    return std::chrono::nanoseconds(now - slice_start_);
}

bool Fiber::open_reserve(const void* address) {
    char* reserve = context_->stack_base + kForbiddenBytes;
    if (context_->reserve_is_open || address < reserve || address >= reserve + kReserveBytes)
        return false;
    context_->reserve_is_open = mprotect(reserve, kReserveBytes, PROT_READ | PROT_WRITE) == 0;
    return context_->reserve_is_open;
}

void Fiber::close_reserve() {
    if (!context_->reserve_is_open) return;
    mprotect(context_->stack_base, kGuardBytes, PROT_NONE);
    context_->reserve_is_open = false;
}

std::size_t Fiber::stack_left() const {
    auto here = reinterpret_cast<std::uintptr_t>(__builtin_frame_address(0));
    auto bottom = reinterpret_cast<std::uintptr_t>(context_->stack_base) + kGuardBytes;
    return here > bottom && here - bottom <= kStackBytes ? here - bottom : kStackBytes;
}

}  // namespace aerolith
