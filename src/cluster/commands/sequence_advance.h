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

    void encode(ByteWriter& writer) const {
        writer.put(oid).put(generation).put(last_value).put(is_called);
    }
    static Result<SequenceAdvance> decode(ByteReader& reader) {
        SequenceAdvance command;
        command.oid = TRY(reader.get<std::uint32_t>());
        command.generation = TRY(reader.get<std::uint64_t>());
        command.last_value = TRY(reader.get<std::int64_t>());
        command.is_called = TRY(reader.get<std::uint8_t>()) != 0;
        return command;
    }
    Status apply(ApplyContext& context) const {
        ByteWriter value;
        value.put(last_value).put(is_called);
        context.put_watched_state(state_names::sequence(oid, generation), value.bytes());
        return {};
    }
};

/// Erases the state of a dropped sequence. Body: oid(u32) generation(u64).
struct SequenceDrop {
    static constexpr CommandKind kId = CommandKind::kSequenceDrop;

    std::uint32_t oid = 0;
    std::uint64_t generation = 0;

    void encode(ByteWriter& writer) const { writer.put(oid).put(generation); }
    static Result<SequenceDrop> decode(ByteReader& reader) {
        SequenceDrop command;
        command.oid = TRY(reader.get<std::uint32_t>());
        command.generation = TRY(reader.get<std::uint64_t>());
        return command;
    }
    Status apply(ApplyContext& context) const {
        context.erase_state(state_names::sequence(oid, generation));
        return {};
    }
};

}  // namespace aerolith
