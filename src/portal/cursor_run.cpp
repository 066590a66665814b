#include "portal/cursor_run.h"

#include "common/fair_share.h"
#include "common/memory_charge.h"
#include "common/metered.h"
#include "common/scoped_value.h"
#include "runtime/fiber.h"
#include "types/user_defined/class_calls.h"

namespace aerolith {
namespace {

/// A fiber's stack takes two memory mappings, of which Linux allows a process 65,530 by default.
constexpr std::uint64_t kMaxStartedCursors = 16000;
SharedResource started_cursors;
/// The part of a suspended plan's stack that is resident, unless it is so deep that Fiber charges it.
constexpr std::int64_t kCursorStackBytes = 64 * 1024;

}  // namespace

/// One producer (the plan's fiber) and one consumer hand control to each other through two events.
struct CursorRun::Shared {
    Event produced;
    Event wanted;
    Chunk chunk;
    std::uint64_t rows_wanted = 1;
    bool stop = false;
    bool finished = false;
    bool started = false;
    Status status;
    FiberExecutor* executor = nullptr;
    std::function<Status(PushTarget&)> body;
    StatementMeter meter;
    FairShare place{started_cursors};
    MemoryCharge stack;

    explicit Shared(StatementUse& use) : meter(use) {
        set_class_calls(meter, running_class_calls());
    }
    ~Shared() { set_class_calls(meter, nullptr); }
};

CursorRun::CursorRun(FiberExecutor& executor, StatementUse& use, std::string name,
                     StatementFrame& frame, const Snapshot& snapshot,
                     std::function<Status(PushTarget&)> body)
    : shared_(std::make_shared<Shared>(use)),
      name_(std::move(name)),
      frame_(frame),
      snapshot_(snapshot) {
    shared_->executor = &executor;
    shared_->body = std::move(body);
}

CursorRun::~CursorRun() {
    if (!shared_->started || shared_->finished) return;
    shared_->stop = true;
    while (!shared_->finished) resume().ok();
}

Status CursorRun::resume() {
    struct Target final : PushTarget {
        explicit Target(Shared& to) : shared(to) {}
        Result<bool> push(Chunk& chunk) override {
            if (shared.stop) return false;
            if (chunk.size == 0) return true;
            shared.chunk = chunk;
            shared.produced.set();
            wait_uninterrupted(shared.wanted);
            shared.wanted.reset();
            // An error ends the plan at once, so that no plan code runs on behalf of the closing statement.
            if (shared.stop) return Error(SqlState::kQueryCanceled, "the cursor was closed");
            return true;
        }
        std::uint64_t wanted() const override { return shared.rows_wanted; }
        Shared& shared;
    };
    const ScopedValue<std::optional<Snapshot>> innermost(frame_.snapshot, snapshot_);
    const ScopedValue running(is_running_, true);
    if (!shared_->started) {
        // This can run out of memory. Once `started` is set, the destructor waits for the fiber.
        std::function<void()> run_plan = [shared = shared_] {
            Target target(*shared);
            shared->status = metered(shared->meter, [&] { return shared->body(target); });
            shared->place.release();
            shared->stack = {};
            shared->finished = true;
            shared->produced.set();
        };
        if (!shared_->place.claim(running_holder(), 1, kMaxStartedCursors))
            return Error(SqlState::kInsufficientResources,
                         "too many cursors of this role or its group are open on this node")
                .hint("Close cursors that are no longer needed.");
        shared_->stack = MemoryCharge(shared_->meter.use(), kCursorStackBytes);
        shared_->started = true;
        Fiber::start(*shared_->executor, std::move(run_plan));
    } else {
        shared_->wanted.set();
    }
    wait_uninterrupted(shared_->produced);
    shared_->produced.reset();
    failed_ = shared_->finished && !shared_->status.ok();
    if (failed_) return shared_->status.take_error();
    return {};
}

Status CursorRun::check_runnable() const {
    if (failed_ || is_running_)
        return error(SqlState::kObjectNotInPrerequisiteState, "portal \"{}\" cannot be run", name_);
    return {};
}

Result<Chunk> CursorRun::fetch(std::uint64_t max_rows) {
    TRY(check_runnable());
    if (rest_at_ >= rest_.size) {
        if (shared_->finished) return Chunk{};
        shared_->chunk = Chunk();
        shared_->rows_wanted = std::max<std::uint64_t>(max_rows, 1);
        TRY(resume());
        if (shared_->finished) return Chunk{};
        rest_ = std::move(shared_->chunk);
        rest_at_ = 0;
    }
    std::size_t count = std::min<std::uint64_t>(max_rows, rest_.size - rest_at_);
    Chunk out = rest_;
    if (rest_at_ > 0 || count < rest_.size) {
        auto rows = std::make_shared<Selection>();
        for (std::size_t i = 0; i < count; ++i)
            rows->push_back(static_cast<std::uint32_t>(rest_at_ + i));
        out.select(rows);
    }
    rest_at_ += count;
    return out;
}

}  // namespace aerolith
