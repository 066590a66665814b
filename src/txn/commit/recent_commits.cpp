#include "txn/commit/recent_commits.h"

#include <ranges>

namespace aerolith {

Error no_serial_order() {
    return Error(SqlState::kSerializationFailure,
                 "could not serialize access due to read/write dependencies among transactions")
        .detail("Reason code: Canceled on identification as a pivot, during commit attempt.")
        .hint("The transaction might succeed if retried.");
}

std::shared_ptr<const ReadSpans> RecentCommits::all_keys() {
    auto all = std::make_shared<ReadSpans>();
    all->add("", std::string(8, '\xff'));
    return all;
}

Result<std::optional<Timestamp>> RecentCommits::check(const Candidate& candidate) const {
    const std::ranges::subrange concurrent(first_after(candidate.snapshot), ended_.end());
    std::optional<Timestamp> first;
    for (const Ended& other : concurrent) {
        if (!other.writes || !other.writes->were_read(candidate.reads)) continue;
        const bool is_pivot = other.overwritten_at &&
                              (candidate.writes || *other.overwritten_at <= candidate.snapshot);
        if (is_pivot || (candidate.writes && !candidate.readers_are_known))
            return no_serial_order();
        // As in PostgreSQL, a writer at a lower isolation level, which has no read set, is not part of any cycle.
        if (!first && other.reads) first = other.at;
    }
    if (!first || !candidate.writes) return first;
    for (const Ended& reader : concurrent)
        if (reader.reads && reader.horizon >= *first && candidate.writes->were_read(*reader.reads))
            return no_serial_order();
    return first;
}

}  // namespace aerolith
