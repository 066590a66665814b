#pragma once

#include <functional>
#include <memory>

#include "common/statement_meter.h"
#include "executor/operators/operator.h"
#include "runtime/scheduler.h"
#include "runtime/wait.h"
#include "session/run/statement_frame.h"

namespace aerolith {

/// Pulls rows out of a plan that pushes: the plan runs on a fiber of its own, which waits whenever
/// the rows asked for are there. Used for portals with row limits and for cursors. Only one side
/// runs at a time.
class CursorRun {
  public:
    /// `body` runs the plan into the target it is given, for the statement of `use`. Whenever it
    /// goes on, `frame` has its snapshot.
    CursorRun(FiberExecutor& executor, StatementUse& use, std::string name, StatementFrame& frame,
              const Snapshot& snapshot, std::function<Status(PushTarget&)> body);
    /// Ends the plan: its next push is told to stop.
    ~CursorRun();
    CursorRun(const CursorRun&) = delete;
    CursorRun& operator=(const CursorRun&) = delete;

    /// Up to max_rows rows; an empty chunk is the end. Fails with 55000 once the plan has
    /// failed, and if the plan itself calls it.
    Result<Chunk> fetch(std::uint64_t max_rows);
    /// Returns whether a fetch() is under way, in which case the caller is a part of the plan.
    bool is_running() const { return is_running_; }

  private:
    struct Shared;
    Status resume();
    std::shared_ptr<Shared> shared_;
    std::string name_;  // of the portal, for messages
    StatementFrame& frame_;
    const Snapshot snapshot_;
    bool failed_ = false, is_running_ = false;
    Chunk rest_;
    std::size_t rest_at_ = 0;
};

}  // namespace aerolith
