#pragma once

#include <deque>
#include <span>

#include "cluster/raft/raft_types.h"
#include "security/digest.h"

namespace aerolith {

/// The representation of one log entry in the hash chain.
struct ChainLink {
    RaftTerm term = 0;
    RaftEntryKind kind = RaftEntryKind::kCommand;
    Digest content{};  ///< hash of the entry's data
    Digest head{};     ///< chain hash up to and including the entry
};

/// Returns the chain hash at `index`, H(head, index, term, kind, content). `head` is the chain hash at the previous
/// index, and `content` is the hash of the entry's data.
Digest extend_chain(const Digest& head, RaftIndex index, RaftTerm term, RaftEntryKind kind,
                    const Digest& content);

/// The hash chain over a Raft group's log. The *head* at an index is a hash that covers every entry up to it, including
/// all configuration changes. Spans the same indexes as the in-memory log. Not thread-safe.
class HashChain {
  public:
    /// Returns the initial hash of a group's chain. `index` precedes the first entry; it is not 0 if the cluster's
    /// first node had a log from running standalone.
    static Digest genesis(const Digest& context, RaftIndex index);

    /// Clears the chain and restarts it after `index`, with the given term and head.
    void reset(RaftIndex index, RaftTerm term, const Digest& head);
    /// Replaces everything from `first` on. REQUIRES: base_index() < first <= last_index() + 1.
    void append(RaftIndex first, std::span<const RaftEntry> entries);
    /// Discards the links before index `first`.
    void discard_below(RaftIndex first);
    /// Returns the links that `entries` would have after index `prev` with head `head`, without appending them.
    std::vector<ChainLink> links(RaftIndex prev, Digest head, std::span<const RaftEntry> entries);

    RaftIndex base_index() const { return base_index_; }
    RaftIndex last_index() const { return base_index_ + links_.size(); }
    /// Returns the chain hash at an index from base_index() to last_index(); otherwise nullptr.
    const Digest* head_at(RaftIndex index) const;
    /// Returns the term at an index from base_index() to last_index(); otherwise 0.
    RaftTerm term_at(RaftIndex index) const;
    /// Returns the link at an index after base_index() and up to last_index(); otherwise nullptr.
    const ChainLink* at(RaftIndex index) const;

  private:
    /// A hash computed by links(), cached for the append() that usually follows.
    struct Verified {
        RaftBytes data;
        Digest content;
    };
    Digest content_of(const RaftBytes& data);

    RaftIndex base_index_ = 0;
    RaftTerm base_term_ = 0;
    Digest base_head_{};
    std::deque<ChainLink> links_;
    std::deque<Verified> verified_;
};

}  // namespace aerolith
