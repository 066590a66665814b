#pragma once

#include "cluster/commands/command.h"
#include "cluster/state/state_names.h"

namespace aerolith {

/// Closes the timestamp `high_water`: every later commit has a higher timestamp, so reads at it are repeatable. Body:
/// high_water(u64).
struct TimestampAdvance {
    static constexpr CommandKind kId = CommandKind::kTimestampAdvance;

    Timestamp high_water;

    void fields(auto& archive) { archive(high_water); }
    Status apply(ApplyContext& context) const {
        // The mark never falls: CommitChecker rejects commits at or below it.
        Timestamp mark = high_water;
        if (const auto stored = TRY(context.read_state(state_names::kTimestampHighWater)))
            mark = std::max(mark, Timestamp{TRY(ByteReader(*stored).get<std::uint64_t>())});
        context.put_state(state_names::kTimestampHighWater, encode_fields(context.close(mark)));
        return {};
    }
};

}  // namespace aerolith
