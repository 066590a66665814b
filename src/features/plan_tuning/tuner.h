#pragma once

#include "runtime/scheduler.h"
#include "session/instance.h"
#include "session/node_hooks.h"

namespace aerolith {

/// Implements aerolith.auto_revert_plans and aerolith.auto_index with SQL statements in each database. It acts on the node
/// that starts jobs, and keeps its state in the catalog, so that the next leader continues.
class Tuner final : public NodeHooks {
  public:
    explicit Tuner(Instance& instance) : instance_(instance) {}
    ~Tuner() override { stop(); }

    /// Starts a round on a thread of its own if one is due, because building an index takes long.
    Status add_due_jobs(std::span<const StoredJob>, std::vector<std::unique_ptr<DurableJob>>&,
                        CancelToken&) override;
    void stop() override;

  private:
    bool is_on(std::string_view setting) const;
    void run_round();

    Instance& instance_;
    std::int64_t started_at_ = 0;  // of the last round, in monotonic nanoseconds
    std::atomic<bool> is_due_{false}, is_stopping_{false};
    std::map<Oid, std::string> last_errors_;  // by database; used by run_round() only
    std::mutex mutex_;
    std::unique_ptr<Service> service_;  // under mutex_
};

}  // namespace aerolith
