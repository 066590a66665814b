#pragma once

#include "cluster/state/snapshot_transfer.h"
#include "runtime/jobs.h"
#include "runtime/scheduler.h"

namespace aerolith {

/// The operations on the local node that a snapshot installation needs.
struct SnapshotInstallerHost {
    /// Stops applying entries, serving reads and voting before it returns.
    std::function<void()> suspend;
    /// Returns the minimum applied indexes of a usable snapshot.
    std::function<MinAppliedIndexes()> least;
    /// Returns the nodes to ask for a snapshot, in order of preference. May be empty for now.
    std::function<std::vector<RaftNode>()> sources;
    /// Returns whether a snapshot is still needed; the node may have caught up from the log meanwhile.
    std::function<bool()> is_needed;
    /// Resumes the replicas once the snapshot is in place.
    std::function<Status()> go_on;
};

/// Replaces the node's data with a snapshot from another node when the node is too far behind to catch up from the log.
/// Retries until it has a snapshot from which the system group can continue. Thread-safe.
class SnapshotInstaller {
  public:
    SnapshotInstaller(SnapshotInstallerHost host, MvccStore& store, FetchState fetch,
                      Runtime& runtime, std::function<void(const Error&)> on_fatal);
    ~SnapshotInstaller();

    /// Starts an installation, unless one is already running.
    void begin();
    void stop();

  private:
    static constexpr std::chrono::milliseconds kLook{100};
    static constexpr std::int64_t kPauseNanos = 200'000'000;

    bool step();
    void import_from(RaftNode source);
    void fetch(RaftNode from, std::string request, std::function<void(Result<std::string>)> done);
    Status begin_import(const MinAppliedIndexes& asked);
    void finish();
    void imported(Status outcome);

    SnapshotInstallerHost host_;
    MvccStore& store_;
    FetchState fetch_;
    Runtime& runtime_;
    std::function<void(const Error&)> on_fatal_;

    std::mutex mutex_;
    bool wanted_ = false;                     // under mutex_
    std::optional<Job> job_;                  // under mutex_; progress counts chunks
    std::optional<Status> outcome_;           // the result of import_; under mutex_
    std::shared_ptr<SnapshotImport> import_;  // under mutex_
    std::atomic<bool> suspended_{false};
    // Accessed only on the service's thread.
    std::size_t attempts_ = 0;
    std::int64_t again_at_ = 0;
    std::unique_ptr<Service> service_;
};

}  // namespace aerolith
