#pragma once

#include "cluster/commands/command.h"
#include "cluster/state/state_names.h"

namespace aerolith {

/// Closes the timestamp `high_water`: every later commit has a higher timestamp, so reads at it are repeatable. Body:
/// high_water(u64).
struct TimestampAdvance {
    static constexpr CommandKind kId = CommandKind::kTimestampAdvance;

    Timestamp high_water;

    void encode(ByteWriter& writer) const { writer.put(high_water.value); }
    static Result<TimestampAdvance> decode(ByteReader& reader) {
        return TimestampAdvance{{TRY(reader.get<std::uint64_t>())}};
    }
    Status apply(ApplyContext& context) const {
        // The mark never falls: CommitChecker rejects commits at or below it.
        Timestamp mark = high_water;
        if (const auto stored = TRY(context.read_state(state_names::kTimestampHighWater)))
            mark = std::max(mark, Timestamp{TRY(ByteReader(*stored).get<std::uint64_t>())});
        std::string value;
        append_little(value, context.close(mark).value);
        context.put_state(state_names::kTimestampHighWater, value);
        return {};
    }
};

}  // namespace aerolith
