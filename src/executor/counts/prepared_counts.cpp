#include "executor/counts/prepared_counts.h"

namespace aerolith {

void PreparedCounts::add(Key key, ChangesByTable changes) {
    // An entry is left behind if another node ends the transaction while this one is unreachable.
    constexpr std::size_t kMaxEntries = 4096;
    const std::lock_guard lock(mutex_);
    changes_[std::move(key)] = std::move(changes);
    if (changes_.size() > kMaxEntries) changes_.erase(changes_.begin());
}

std::optional<std::vector<CountReset>> PreparedCounts::end(const Key& key, bool committed,
                                                           CountTable& node) {
    const std::lock_guard lock(mutex_);
    const auto entry = changes_.extract(key);
    if (!entry) return std::nullopt;
    std::vector<CountReset> resets;
    for (const auto& [table, changes] : entry.mapped()) {
        if (committed) {
            changes.publish(table, node);
            if (changes.resets != 0)
                resets.push_back({table.database, table.relation, changes.resets});
            continue;
        }
        const WrittenCounts& written = changes.written_if_undone();
        written.publish(table, node);
        // Unlike the rows of an ordinary rollback, these have been stored.
        node.add(table, {{Count::kDeadRows, written.inserted + written.updated}});
    }
    return resets;
}

}  // namespace aerolith
