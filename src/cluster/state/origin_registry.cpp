#include "cluster/state/origin_registry.h"

namespace aerolith {

OriginRegistry::OutcomePtr OriginRegistry::expect(std::uint64_t number,
                                                  std::optional<CommitTicket> ticket) {
    std::lock_guard lock(mutex_);
    OutcomePtr& outcome = expected_[number];
    if (!outcome) outcome = std::make_shared<Outcome>();
    outcome->ticket = ticket;
    return outcome;
}

void OriginRegistry::discard(std::uint64_t number) {
    std::lock_guard lock(mutex_);
    expected_.erase(number);
}

OriginRegistry::Outcome* OriginRegistry::find(const Origin& origin) {
    if (origin.node != node_) return nullptr;
    const auto found = expected_.find(origin.number);
    return found == expected_.end() ? nullptr : found->second.get();
}

void OriginRegistry::placed(std::span<const AppliedOrigin> origins) {
    std::lock_guard lock(mutex_);
    for (const auto& [origin, index] : origins) {
        if (Outcome* outcome = find(origin)) outcome->index.store(index);
    }
}

void OriginRegistry::applied(std::span<const AppliedOrigin> origins) {
    std::lock_guard lock(mutex_);
    for (const auto& [origin, index] : origins) {
        Outcome* outcome = find(origin);
        // Only a CheckedCommit proves that this node has requested the entry.
        if (outcome && !outcome->ticket) outcome->applied.set();
    }
}

void OriginRegistry::decided(std::span<const CommitDecision> decisions) {
    std::lock_guard lock(mutex_);
    for (const CommitDecision& decision : decisions) {
        Outcome* outcome = find(decision.origin);
        // While its ticket is valid, the commit can still take effect.
        if (!outcome || outcome->decided.is_set() || decision.ticket != outcome->ticket ||
            !ends_ticket(decision.verdict))
            continue;
        outcome->decision = decision;
        if (decision.verdict == CommitVerdict::kCommitted) outcome->applied.set();
        outcome->decided.set();
    }
}

void OriginRegistry::missed() {
    std::lock_guard lock(mutex_);
    for (auto& [number, outcome] : expected_) outcome->missed.store(true);
}

void OriginRegistry::committed_in(std::uint64_t term) {
    std::lock_guard lock(mutex_);
    if (term <= newest_term_) return;
    earlier_term_ = newest_term_;
    newest_term_ = term;
}

void OriginRegistry::dropped_locks(std::uint64_t node) {
    if (node == node_) drops_.fetch_add(1);
}

// An intermediate leader under which no transaction committed is harmless.
bool OriginRegistry::had_commits_between(std::uint64_t known_in, std::uint64_t next) {
    std::lock_guard lock(mutex_);
    return (newest_term_ < next ? newest_term_ : earlier_term_) > known_in;
}

}  // namespace aerolith
