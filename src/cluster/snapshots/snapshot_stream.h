#pragma once

#include <atomic>

#include "cluster/state/snapshot_transfer.h"

namespace aerolith {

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

/// Fetches the chunks of a snapshot of one group from other nodes. No method waits for them. Used by one thread.
class SnapshotStream {
  public:
    struct Chunk {
        SnapshotChunk content;  ///< valid until the next call of a method
        Timestamp horizon;      ///< the GC horizon of the snapshot
        RaftNode source = 0;
    };

    virtual ~SnapshotStream() = default;
    /// Begins an attempt to fetch a snapshot with an applied index of at least `min_index`. `leader` is 0 if it is unknown
    /// or this node. REQUIRES: `others` is not empty.
    virtual Status start(const std::vector<RaftNode>& others, RaftNode leader,
                         RaftIndex min_index) = 0;
    /// Returns the requested chunk, or nullopt if it has not arrived. An error ends the attempt.
    virtual Result<std::optional<Chunk>> poll() = 0;
    /// REQUIRES: poll() has just returned a chunk that is not the last.
    virtual void request_next() = 0;
};

/// Takes a snapshot from one node, and trusts its contents.
class TrustingStream final : public SnapshotStream {
  public:
    TrustingStream(std::uint64_t group, FetchState fetch)
        : group_(group), fetch_(std::move(fetch)) {}

    Status start(const std::vector<RaftNode>& others, RaftNode leader,
                 RaftIndex min_index) override;
    Result<std::optional<Chunk>> poll() override;
    void request_next() override { request(chunk_ + 1); }

  private:
    void request(std::uint32_t chunk);

    const std::uint64_t group_;
    const FetchState fetch_;
    std::optional<StateResponse> response_;
    std::size_t attempts_ = 0;  // since the last complete snapshot
    RaftNode source_ = 0;
    RaftIndex min_index_ = 0;
    std::uint64_t transfer_ = 0;
    std::uint32_t chunk_ = 0;
};

}  // namespace aerolith
