#pragma once

#include "cluster/commands/command.h"
#include "cluster/state/state_names.h"

namespace aerolith {

/// Records the value from which a sequence continues after a restart. Earlier values may have been handed out.
///   body        = oid(u32) generation(u64) last_value(i64) is_called(u8)
///   state value = last_value(i64) is_called(u8)
struct SequenceAdvance {
    static constexpr CommandKind kId = CommandKind::kSequenceAdvance;

    std::uint32_t oid = 0;
    std::uint64_t generation = 0;
    std::int64_t last_value = 0;
    bool is_called = false;

    void fields(auto& archive) { archive(oid, generation, last_value, is_called); }
    Status apply(ApplyContext& context) const {
        context.put_watched_state(state_names::sequence(oid, generation),
                                  encode_fields(last_value, is_called));
        return {};
    }
};

/// Erases the state of a dropped sequence. Body: oid(u32) generation(u64).
struct SequenceDrop {
    static constexpr CommandKind kId = CommandKind::kSequenceDrop;

    std::uint32_t oid = 0;
    std::uint64_t generation = 0;

    void fields(auto& archive) { archive(oid, generation); }
    Status apply(ApplyContext& context) const {
        context.erase_state(state_names::sequence(oid, generation));
        return {};
    }
};

}  // namespace aerolith
