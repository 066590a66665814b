#include "backup/salvage/log_tail.h"

#include "cluster/shards/shard_map.h"

namespace aerolith {

// A transaction reads before it gets its timestamp. A log that reaches that timestamp, or the transaction's own vote,
// therefore has all commits that the transaction has seen in that group.
static bool has_dependencies_of(const TailCommit& commit, const LogTail& tail) {
    return std::ranges::all_of(tail.frontiers, [&](const auto& each) {
        return commit.time.timestamp <= each.second || commit.accepted.contains(each.first);
    });
}

/// Returns nullopt if the commit has no effects and is left out.
static std::optional<Certainty> classify_commit(const TailCommit& commit, const LogTail& tail) {
    const bool has_effects = commit.is_committed || commit.has_effects;
    bool is_whole = !commit.is_refused && commit.time.system <= tail.system, is_decided = true;
    for (const std::uint64_t group : commit.participants) {
        if (commit.accepted.contains(group)) continue;
        is_decided = commit.is_committed;
        if (group == kSystemGroup || tail.frontiers.contains(group)) is_whole = false;
    }
    if (has_effects && !(is_whole && is_decided)) return Certainty::kBroken;
    if (!is_whole) return std::nullopt;
    return is_decided && has_dependencies_of(commit, tail) ? Certainty::kCertain
                                                           : Certainty::kUncertain;
}

std::map<Timestamp, Certainty> LogTail::classify() const {
    std::map<Timestamp, Certainty> transactions;
    Timestamp complete = std::max(point, system);  // becomes the lowest frontier of all groups
    for (const auto& [name, commit] : commits) {
        if (commit.time.system <= system) complete = std::max(complete, commit.time.timestamp);
        if (!commit.is_pending && !written.contains(commit.time.timestamp)) continue;
        if (const std::optional<Certainty> certainty = classify_commit(commit, *this))
            transactions[commit.time.timestamp] = *certainty;
    }
    for (const auto& [group, frontier] : frontiers) complete = std::min(complete, frontier);
    // Commits of the system group alone, and those of a former owner of the keys, have no votes here.
    for (const Timestamp each : written)
        transactions.try_emplace(each,
                                 each <= complete ? Certainty::kCertain : Certainty::kUncertain);
    return transactions;
}

}  // namespace aerolith
