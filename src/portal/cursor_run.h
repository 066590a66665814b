#pragma once

#include <functional>
#include <memory>

#include "common/statement_meter.h"
#include "executor/operator.h"
#include "portal/statement_frame.h"
#include "runtime/scheduler.h"
#include "runtime/wait.h"

namespace aerolith {

/// Adapts a push-based plan to a pull interface, for cursors and for portals with row limits. The plan runs on its own
/// fiber, which is suspended after each chunk until more rows are fetched. The plan and the caller never run at the
/// same time.
class CursorRun {
  public:
    /// `body` runs the plan and pushes its rows to the given target. Its resource usage is charged to `use`.
    /// `frame.snapshot` is set to `snapshot` whenever the plan runs.
    CursorRun(FiberExecutor& executor, StatementUse& use, std::string name, StatementFrame& frame,
              const Snapshot& snapshot, std::function<Status(PushTarget&)> body);
    /// Stops an unfinished plan by failing its pending push, and waits for its fiber to end.
    ~CursorRun();
    CursorRun(const CursorRun&) = delete;
    CursorRun& operator=(const CursorRun&) = delete;

    /// Returns up to `max_rows` rows, or an empty chunk at the end. Fails with 55000 if the plan has failed earlier or
    /// if the plan itself calls fetch(), and with 53000 if the role has its share of the node's cursors.
    Result<Chunk> fetch(std::uint64_t max_rows);
    /// Fails with 55000 if the plan has failed or is running.
    Status check_runnable() const;
    /// Returns `status`, and makes later fetches fail if it is an error. For callers that lose fetched rows on errors.
    Status fail_on_error(Status status) {
        failed_ |= !status.ok();
        return status;
    }
    /// Returns true while a fetch() is in progress. Only code called by the plan itself can observe that.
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
