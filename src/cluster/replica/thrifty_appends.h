#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "cluster/raft/raft_message.h"

namespace aerolith {

/// Reduces replication work by sending new entries immediately only to the fastest followers that form a quorum with
/// the leader. Entries for the other followers are batched until the next commit notification, which costs them one
/// message, one write and one signature check instead of many. Periodically all followers are sent to at once, to find
/// the fastest.
/// ("Thrifty": Moraru et al., "There Is More Consensus in Egalitarian Parliaments", SOSP 2013.)
///
/// Not thread-safe.
class ThriftyAppends {
  public:
    using Outbox = std::map<RaftNode, std::vector<RaftMessage>>;

    /// Records that `member` acknowledged an entry before it was committed, and so is among the fastest.
    void answered_in_time(RaftNode member);
    /// Removes from the outbox the entries that can be delayed, and adds back those that the fastest followers have not
    /// acknowledged in time. `needed` is the number of followers that form a quorum with the leader. `now` is in
    /// monotonic nanoseconds.
    void hold_back(Outbox& outbox, std::size_t needed, std::int64_t now);
    /// Moves all delayed entries into the outbox.
    void release(Outbox& outbox);
    void clear() { held_.clear(); }
    /// Returns when the next delayed message must be sent, or INT64_MAX if there is none.
    std::int64_t due() const;

  private:
    /// Maximum delay of an entry. If a fast follower fails, commits stall once for this long.
    static constexpr std::int64_t kTimeoutNanos = 10'000'000;
    static constexpr std::int64_t kAskAllNanos = 100'000'000;

    struct Held {
        RaftMessage message;
        std::int64_t until;
    };

    bool is_needed(RaftNode member, std::size_t needed) const;
    std::int64_t deadline(RaftNode member, const RaftMessage& next, std::int64_t now) const;
    /// Prepends the message delayed for `member` to `messages`.
    void put_back(RaftNode member, std::vector<RaftMessage>& messages);

    std::vector<RaftNode> quickest_;  // fastest first
    std::map<RaftNode, Held> held_;
    std::int64_t ask_all_at_ = 0;
};

}  // namespace aerolith
