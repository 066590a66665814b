#pragma once

#include <functional>
#include <map>

#include "cluster/replica/raft_frame.h"
#include "runtime/clock.h"

namespace aerolith {

/// The frames that a replica has received and not yet processed, in the order of their arrival.
///
/// In byzantine mode, each sender has a limited share of the queue and of each turn, so that a flood delays only the
/// frames of its sender. This is the resource isolation of Aardvark (Clement et al. 2009). Not thread-safe.
class FrameQueue {
  public:
    /// The share of a sender. A short frame counts for more than its size, because its signatures take time to verify.
    static constexpr std::size_t kMaxBytes = 64u << 20, kMinFrameBytes = 64u << 10;
    static constexpr std::int64_t kMaxTurnNanos = 10'000'000;
    /// A frame with more attestations or evidence is queued in several parts, so that a turn can end between them.
    static constexpr std::size_t kMaxPartAttestations = 64;

    /// Appends a frame without any limit.
    void push(RaftNode from, RaftFrame frame) { frames_.push_back({from, std::move(frame), 0}); }
    /// Appends a frame whose encoding has `bytes`. Returns false and drops it if the sender has used up its share. The
    /// first frame of a sender may have any size.
    bool push_limited(RaftNode from, RaftFrame frame, std::size_t bytes);
    /// Removes the frames and passes each to `take`, except the limited ones of senders that have used up the turn.
    void drain(Clock& clock, const std::function<void(RaftNode, RaftFrame)>& take);
    /// Appends all frames of `newer`.
    void append(FrameQueue newer);
    bool empty() const { return frames_.empty(); }

  private:
    struct Queued {
        RaftNode from = 0;
        RaftFrame frame;
        std::size_t bytes = 0;  ///< 0 without a limit
    };

    void add(Queued queued);

    std::vector<Queued> frames_;
    std::map<RaftNode, std::size_t> bytes_;  // by sender
};

}  // namespace aerolith
