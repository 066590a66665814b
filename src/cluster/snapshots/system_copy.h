#pragma once

#include "cluster/snapshots/snapshot_installer.h"

namespace aerolith {

/// The operations on the node that the installation of a system snapshot needs.
struct SystemCopyHost {
    /// Stops applying entries, serving reads and voting before it returns. May be called again before resume().
    std::function<void()> suspend;
    /// Returns the index that a snapshot must reach for the Raft log to continue.
    std::function<RaftIndex()> log_start;
    std::function<void()> resume;
};

/// Replaces the system group's data, which is everything but the rows and records of commit groups. These groups may
/// apply entries meanwhile. is_installing_snapshot() holds from the erasure until the end, and only the member list and
/// the nodes' keys and administrative state are valid to read then.
class SystemCopy final : public SnapshotTarget {
  public:
    SystemCopy(MvccStore& store, SystemCopyHost host) : store_(store), host_(std::move(host)) {}

    Result<RaftIndex> min_index() override;
    Result<bool> begin_install(const SnapshotChunk& first, Timestamp horizon) override;
    Status write_chunk(const SnapshotChunk& chunk) override;
    Status finish_install(RaftNode source) override;

  private:
    Status erase();
    Status take_state(StoreBatch& batch, std::string_view name, std::string_view value);

    MvccStore& store_;
    const SystemCopyHost host_;
    RaftIndex requested_ = 0;  // the last result of min_index()
    std::unique_ptr<StoreLoad> load_;
    bool has_commit_groups_ = false;
    std::set<std::uint64_t> started_groups_;  // whose position the snapshot has named
};

}  // namespace aerolith
