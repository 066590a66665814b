#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cluster/node_labels.h"
#include "storage/key_value.h"
#include "storage/timestamp.h"

namespace aerolith {

/// In a command: the moment, and the place in the log, at which it is applied.
inline constexpr Timestamp kWhenApplied{UINT64_MAX};
inline constexpr RaftIndex kWhereApplied = UINT64_MAX;

/// A node that has the rows of a range.
struct RowHolder {
    RaftNode node = 0;
    bool fills = false;   ///< it applies what is written, and is being given what there was before
    bool leaves = false;  ///< once enough others have the rows
    Timestamp since;      ///< the earliest snapshot that it can answer for; of who is filled: the
                          ///< one that it is being given
    RaftIndex applies = 0;  ///< what the first group's log has behind it, the node applies
    bool operator==(const RowHolder&) const = default;
};

/// Rows that not all nodes have.
struct PlacedRange {
    KeySpan span;
    std::uint32_t replicas = 0;  ///< how many nodes are to have them; 0: all
    std::vector<RowHolder> holders;
    NodeLabels labels{};  ///< that a node has to have for it

    const RowHolder* find(RaftNode node) const;
    RowHolder* find(RaftNode node);
    bool operator==(const PlacedRange& other) const;
};

/// In key order, without overlaps. What lies between them all nodes have.
using PlacedRanges = std::vector<PlacedRange>;

/// The first range that ends behind the key.
PlacedRanges::const_iterator range_from(const PlacedRanges& ranges, std::string_view key);
/// The one that has the key; nullptr: all nodes have it.
const PlacedRange* range_of(const PlacedRanges& ranges, std::string_view key);
/// Takes the place of those that begin within it.
void put_range(PlacedRanges& ranges, PlacedRange range);

/// start(u32 size, bytes) end(u32 size, bytes) replicas(u32) holders(u32) { node(u64) flags(u8: 1
/// fills, 2 leaves) since(u64) applies(u64) }* labels(u32 size, bytes).
std::string encode_range(const PlacedRange& range);
Result<PlacedRange> decode_range(std::string_view bytes);

}  // namespace aerolith
