#pragma once

#include <atomic>

#include "cluster/state/snapshot_transfer.h"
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

/// The response to a request that another thread receives.
class StateResponse {
  public:
    StateResponse(const FetchState& fetch, RaftNode node, std::string request);
    /// Returns nullptr until the response has arrived.
    const Result<std::string>* get() const { return slot_->has_arrived ? &*slot_->body : nullptr; }

  private:
    struct Slot {
        std::optional<Result<std::string>> body;
        std::atomic<bool> has_arrived{false};
    };
    std::shared_ptr<Slot> slot_ = std::make_shared<Slot>();
};

/// Pulls a snapshot of one group from another node, chunk by chunk. The old data is erased only once that node has
/// responded, because it may need this node's vote to advance far enough. Used by one thread.
class SnapshotInstaller {
  public:
    /// `target` must outlive this object.
    SnapshotInstaller(std::uint64_t group, SnapshotTarget& target, FetchState fetch)
        : group_(group), target_(target), fetch_(std::move(fetch)) {}

    bool is_running() const { return response_.has_value(); }
    /// Requests the first chunk from one of `others`, if there are any. `leader` is 0 if it is unknown or this node.
    Status start(const std::vector<RaftNode>& others, RaftNode leader);
    /// Installs the next chunk if it has arrived, and returns whether it had. An error ends the attempt.
    /// REQUIRES: is_running().
    Result<bool> step();

  private:
    Status request_chunk(std::uint64_t transfer);
    Status take_chunk(std::string_view response);

    const std::uint64_t group_;
    SnapshotTarget& target_;
    const FetchState fetch_;
    std::optional<StateResponse> response_;
    std::optional<Job> job_;
    std::size_t attempts_ = 0;
    RaftNode source_ = 0;
    std::uint32_t chunk_ = 0;
};

}  // namespace aerolith
