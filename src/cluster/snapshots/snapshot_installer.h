#pragma once

#include "cluster/snapshots/snapshot_stream.h"
#include "runtime/jobs.h"

namespace aerolith {

/// The part of the store that a snapshot of one group replaces.
class SnapshotTarget {
  public:
    /// Returns the lowest applied index that a usable snapshot has.
    virtual Result<RaftIndex> min_index() = 0;
    /// Suspends the replica and erases the old data. Returns false if the snapshot is not needed any more. `horizon` is
    /// the GC horizon of the source.
    virtual Result<bool> begin_install(const SnapshotChunk& first, Timestamp horizon) = 0;
    virtual Status write_chunk(const SnapshotChunk& chunk) = 0;
    /// Makes the snapshot durable, and resumes the replica.
    virtual Status finish_install(RaftNode source) = 0;

  protected:
    ~SnapshotTarget() = default;
};

/// Installs a snapshot of one group, chunk by chunk. The old data is erased only once the first chunk has arrived,
/// because its source may need this node's vote to advance far enough. Used by one thread.
class SnapshotInstaller {
  public:
    /// `target` must outlive this object.
    SnapshotInstaller(std::uint64_t group, SnapshotTarget& target,
                      std::unique_ptr<SnapshotStream> stream)
        : group_(group), target_(target), stream_(std::move(stream)) {}

    bool is_running() const { return is_running_; }
    /// Requests the first chunk from `others`, if there are any. `leader` is 0 if it is unknown or this node.
    Status start(const std::vector<RaftNode>& others, RaftNode leader);
    /// Installs the next chunk if it has arrived, and returns whether it had. An error ends the attempt.
    /// REQUIRES: is_running().
    Result<bool> step();

  private:
    /// Returns whether the installation continues.
    Result<bool> take_chunk(const SnapshotStream::Chunk& chunk);

    const std::uint64_t group_;
    SnapshotTarget& target_;
    const std::unique_ptr<SnapshotStream> stream_;
    bool is_running_ = false;
    std::optional<Job> job_;  // from the first chunk on
};

}  // namespace aerolith
