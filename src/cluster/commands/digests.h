#pragma once

#include <vector>

#include "cluster/commands/command.h"
#include "cluster/state/state_names.h"

namespace aerolith {

/// Starts a digest round: every node computes checksums of its rows as of this log entry, so that the replicas can be
/// compared. `plan` is an encoded DigestPlan (digests/digest_plan.h). Also erases earlier rounds that are no longer
/// needed.
///   body = round_count(u32) round_index(u64)* node_count(u32) node(u64)* plan [ timestamp(u64), with commit groups ]
struct TakeDigests {
    static constexpr CommandKind kId = CommandKind::kTakeDigests;

    /// Log indexes of the earlier TakeDigests entries whose plans and digests are to be erased.
    std::vector<std::uint64_t> forgotten;
    /// The nodes that may have stored digests for the rounds in `forgotten`.
    std::vector<std::uint64_t> nodes;
    std::string_view plan;

    void encode(ByteWriter& writer) const {
        put_numbers(writer, forgotten);
        put_numbers(writer, nodes);
        writer.bytes().append(plan);
    }
    static Result<TakeDigests> decode(ByteReader& reader) {
        TakeDigests command;
        command.forgotten = TRY(get_numbers(reader));
        command.nodes = TRY(get_numbers(reader));
        command.plan = reader.rest();
        return command;
    }
    Status apply(ApplyContext& context) const {
        for (const std::uint64_t index : forgotten) {
            context.erase_state(state_names::digest_plan(index));
            for (const std::uint64_t node : nodes)
                context.erase_state(state_names::digests(index, node));
        }
        context.put_state(state_names::digest_plan(context.index()), plan);
        context.take_digests();
        return {};
    }

  private:
    static void put_numbers(ByteWriter& writer, const std::vector<std::uint64_t>& numbers) {
        writer.put(static_cast<std::uint32_t>(numbers.size()));
        for (const std::uint64_t number : numbers) writer.put(number);
    }
    static Result<std::vector<std::uint64_t>> get_numbers(ByteReader& reader) {
        const auto count = TRY(reader.get<std::uint32_t>());
        if (reader.rest().size() / sizeof(std::uint64_t) < count)
            return Error(SqlState::kDataCorrupted, "stored record is truncated");
        std::vector<std::uint64_t> numbers(count);
        for (std::uint64_t& number : numbers) number = TRY(reader.get<std::uint64_t>());
        return numbers;
    }
};

/// Stores one node's signed row digests for the TakeDigests entry at log index `index`. Body: index(u64) node(u64),
/// then the encoded NodeDigests.
struct SetDigests {
    static constexpr CommandKind kId = CommandKind::kSetDigests;

    std::uint64_t index = 0;
    std::uint64_t node = 0;
    std::string_view digests;

    void encode(ByteWriter& writer) const {
        writer.put(index).put(node);
        writer.bytes().append(digests);
    }
    static Result<SetDigests> decode(ByteReader& reader) {
        SetDigests command;
        command.index = TRY(reader.get<std::uint64_t>());
        command.node = TRY(reader.get<std::uint64_t>());
        command.digests = reader.rest();
        return command;
    }
    Status apply(ApplyContext& context) const {
        context.put_state(state_names::digests(index, node), digests);
        context.has_digests();
        return {};
    }
};

/// Returns whether the entry is a TakeDigests. Such an entry must be the last of its apply batch.
inline bool takes_digests(std::string_view entry) {
    return entry.size() >= sizeof(CommandKind) &&
           load_little<CommandKind>(entry.data()) == CommandKind::kTakeDigests;
}

}  // namespace aerolith
