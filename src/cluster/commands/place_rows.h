#pragma once

#include "cluster/commands/command.h"
#include "cluster/state/state_names.h"

namespace aerolith {

/// Sets which nodes store, or are receiving, the rows of these key ranges. When a range is split, the entry lists all
/// of its subranges.
///   body = count(u32) { range(u32 size, bytes: see encode_range()) }*
struct PlaceRows {
    static constexpr CommandKind kId = CommandKind::kPlaceRows;

    std::vector<PlacedRange> ranges;

    void encode(ByteWriter& writer) const {
        writer.put(static_cast<std::uint32_t>(ranges.size()));
        for (const PlacedRange& range : ranges) writer.put(std::string_view(encode_range(range)));
    }
    static Result<PlaceRows> decode(ByteReader& reader) {
        PlaceRows command;
        for (auto left = TRY(reader.get<std::uint32_t>()); left > 0; --left)
            command.ranges.push_back(TRY(decode_range(TRY(reader.get_string()))));
        return command;
    }
    Status apply(ApplyContext& context) const {
        for (const PlacedRange& range : ranges) {
            const PlacedRange placed = applied_at(range, context.newest_commit(), context.index());
            context.put_state(state_names::placed(range.span.start), encode_range(placed));
            context.place(range);
        }
        std::string here;
        append_little(here, context.index());
        context.put_state(state_names::kPlacesChanged, here);
        return {};
    }
};

/// Returns whether the entry is a PlaceRows. It must end its apply batch, because later entries follow the new
/// placement.
inline bool places_rows(std::string_view entry) {
    return entry.size() >= sizeof(CommandKind) &&
           load_little<CommandKind>(entry.data()) == CommandKind::kPlaceRows;
}

}  // namespace aerolith
