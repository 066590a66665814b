#pragma once

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>

namespace aerolith {

/// The part of the key space that a group's share of a commit changes. The system group checks the gateway's authority
/// against it, because that group does not see the writes.
struct ShareScope {
    std::set<std::uint32_t> indexes{};
    /// The databases whose existing ledger blocks the share replaces, and deletes.
    std::set<std::uint32_t> rewritten_ledgers{}, truncated_ledgers{};

    bool covers(const ShareScope& other) const {
        return std::ranges::includes(indexes, other.indexes) &&
               std::ranges::includes(rewritten_ledgers, other.rewritten_ledgers) &&
               std::ranges::includes(truncated_ledgers, other.truncated_ledgers);
    }
    void add(const ShareScope& other) {
        indexes.insert(other.indexes.begin(), other.indexes.end());
        rewritten_ledgers.insert(other.rewritten_ledgers.begin(), other.rewritten_ledgers.end());
        truncated_ledgers.insert(other.truncated_ledgers.begin(), other.truncated_ledgers.end());
    }
    void fields(auto& archive) { archive(indexes, rewritten_ledgers, truncated_ledgers); }
};

/// The value of a decision to commit (group_decisions.h). It commits only a `Prepare` that it describes.
struct CommittedShare {
    std::uint64_t gateway = 0;
    std::string digest{};  ///< see digest_of_share()
    ShareScope scope{};
    void fields(auto& archive) { archive(gateway, digest, scope); }
};

}  // namespace aerolith
