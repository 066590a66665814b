#pragma once

#include "features/monitoring_history/recorder.h"
#include "runtime/scheduler.h"
#include "session/feature.h"

namespace aerolith::history {

/// Records a node's history, and reads and stores that of the cluster.
///
/// The leader collects the new records of all nodes and stores them with one commit, so that the traffic of an idle
/// cluster does not grow with its size. A node that stops commits its own records. Readers add the records that are
/// only in memory.
class NodeHistory final : public NodeHooks {
  public:
    explicit NodeHistory(Instance::Parts& node);
    ~NodeHistory() override { stop(); }

    /// Returns the records of all nodes. Those that are only in the memory of an unreachable node are missing.
    Result<Records> read(RecordKind kind, CancelToken& cancel);
    /// Returns this node's recent records to another node.
    static Result<std::string> serve(std::uint64_t caller, std::string_view request,
                                     Instance::Parts& node);

    void before_stop() override;
    void stop() override;

  private:
    std::int64_t retention() const;
    /// Adds the records that are at least as new as the newest of the same node in `records`.
    void add_recent(RecordKind kind, bool of_all_nodes, Records& records, CancelToken& cancel);
    /// Returns whether the replicas would accept this node's commit, and it should be the one to commit.
    bool is_writer(bool is_stopping);
    Status store(bool of_all_nodes);
    void record();
    void write();

    Instance::Parts& node_;
    Recorder recorder_;
    CancelToken stop_;
    std::atomic<bool> is_stopping_{false};
    Event last_sampled_, last_written_;
    int samples_ = 0;          // used by record() only
    std::int64_t written_at_;  // monotonic nanoseconds; used by write() only
    bool has_failed_ = false;  // used by write() only
    // Separate threads, so that sampling continues while a commit waits for a quorum.
    std::unique_ptr<Service> sampler_, writer_;
};

inline constexpr NodeService kRecentHistory{"recent_history", NodeHistory::serve};

}  // namespace aerolith::history
