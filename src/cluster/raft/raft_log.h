#pragma once

#include <deque>

#include "cluster/raft/raft_types.h"

namespace aerolith {

/// The in-memory tail of a group's log: the entries after the last snapshot, and possibly some before it. Not
/// thread-safe.
class RaftLog {
  public:
    RaftLog() = default;
    RaftLog(RaftIndex first, std::vector<RaftEntry> entries, RaftSnapshot snapshot,
            RaftTerm term_before = 0);

    RaftIndex first_index() const { return first_; }
    RaftIndex last_index() const { return first_ + entries_.size() - 1; }
    /// Returns the entry at `index`, or nullptr if it is not in memory.
    const RaftEntry* at(RaftIndex index) const;
    /// Returns the term at `index`. It is known for entries in memory, the entry before them and the snapshot's last
    /// entry; otherwise returns 0.
    RaftTerm term_at(RaftIndex index) const;
    /// Returns the first index in memory with the same term as the entry at `index`. REQUIRES: at(index).
    RaftIndex start_of_term_at(RaftIndex index) const;
    const RaftSnapshot& snapshot() const { return snapshot_; }

    /// Replaces all entries from index `first` on. REQUIRES: first_index() <= first <= last_index() + 1.
    void append(RaftIndex first, const std::vector<RaftEntry>& entries);
    /// Discards the whole log in favour of a snapshot received from another member.
    void reset_to(RaftSnapshot snapshot);
    /// Records a local snapshot and discards the entries it covers, except for the last `trailing`.
    void compact(RaftSnapshot snapshot, RaftIndex trailing);

  private:
    RaftIndex first_ = 1;
    std::deque<RaftEntry> entries_;
    RaftSnapshot snapshot_;
    RaftTerm term_before_ = 0;  // term of the entry before first_
};

}  // namespace aerolith
