#pragma once

#include <map>

#include "cluster/raft/raft_core.h"
#include "cluster/signing/signing_member.h"

namespace aerolith {

/// The position and chain head that precede the first entry of a log.
struct ChainAnchor {
    RaftIndex index = 0;
    RaftTerm term = 0;
    Digest head{};
};

/// The hash chain, configurations and term boundaries of a member's in-memory log. Not thread-safe.
class SignedLog {
  public:
    /// `origin` seeds the hash chain.
    explicit SignedLog(const Digest& origin) : origin_(origin) {}

    /// Empties the log, which then follows `anchor`. `members` is the configuration from `members_index`.
    void reset(const ChainAnchor& anchor, const RaftConfiguration& members,
               RaftIndex members_index);
    /// Marks all entries as durable, and records the position of the state machine.
    void set_recovered(const ChainAnchor& applied) {
        durable_ = chain_.last_index();
        applied_ = applied;
    }
    /// Appends the entries, replacing any from `append.first` on.
    void extend(const RaftAppend& append);
    void set_durable(RaftIndex index) { durable_ = std::max(durable_, index); }
    void discard_below(RaftIndex first) { chain_.discard_below(first); }
    /// Returns the links that `entries` would have after index `prev`, which must be in the log.
    std::vector<ChainLink> links_after(RaftIndex prev, std::span<const RaftEntry> entries) {
        return chain_.links(prev, *chain_.head_at(prev), entries);
    }
    /// Makes received entries after `prev` visible to agrees() and known_term(), until unstage().
    void stage(RaftIndex prev, std::vector<ChainLink> links) {
        staged_from_ = prev;
        staged_ = std::move(links);
    }
    void unstage() { staged_.clear(); }

    /// Returns the position before the first entry.
    ChainAnchor anchor() const;
    /// Returns the anchor of a new group whose log begins after `index`.
    ChainAnchor genesis(RaftIndex index) const;
    /// Returns whether the attestation has this log's chain head at its index.
    bool agrees(const Attestation& statement) const;
    RaftTerm known_term(RaftIndex index) const;
    /// Returns the newest configuration.
    const RaftConfiguration& members() const;
    const RaftConfiguration& configuration_at(RaftIndex index) const;
    /// Returns the digest of configuration_at(index).
    Digest members_at(RaftIndex index) const;
    const HashChain& chain() const { return chain_; }
    const std::map<RaftIndex, RaftConfiguration>& configurations() const { return members_; }
    const std::map<RaftTerm, RaftIndex>& term_starts() const { return starts_; }
    RaftIndex durable_index() const { return durable_; }
    const ChainAnchor& applied() const { return applied_; }
    RaftIndex staged_from() const { return staged_from_; }
    const std::vector<ChainLink>& staged() const { return staged_; }

  private:
    const Digest* known_head(RaftIndex index) const;

    Digest origin_;
    HashChain chain_;
    std::map<RaftIndex, RaftConfiguration> members_;  // by log index; never empty
    std::map<RaftTerm, RaftIndex> starts_;            // first index of each term
    RaftIndex durable_ = 0;
    ChainAnchor applied_;  // as of set_recovered()
    RaftIndex staged_from_ = 0;
    std::vector<ChainLink> staged_;
};

}  // namespace aerolith
