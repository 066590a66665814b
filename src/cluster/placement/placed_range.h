#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cluster/membership/node_labels.h"
#include "storage/encoding/key_value.h"
#include "storage/timestamp.h"

namespace aerolith {

/// Placeholders in a PlaceRows command, replaced by the commit timestamp and log index at which it is applied.
inline constexpr Timestamp kWhenApplied{UINT64_MAX};
inline constexpr RaftIndex kWhereApplied = UINT64_MAX;

/// A node that holds a replica of a key range.
struct RowHolder {
    RaftNode node = 0;
    bool fills = false;  ///< backfilling: it applies new writes while it copies the existing rows
    bool leaves = false;  ///< to be removed once enough other nodes have the rows
    /// The oldest snapshot that the node can serve. While `fills` is set, the snapshot that it is copying.
    Timestamp since;
    RaftIndex applies = 0;  ///< the node applies the system group's entries after this index
    bool operator==(const RowHolder&) const = default;
};

/// A key range whose rows are stored only on the listed nodes.
struct PlacedRange {
    KeySpan span;
    std::uint32_t replicas = 0;  ///< replication factor; 0: all eligible nodes
    std::vector<RowHolder> holders;
    NodeLabels labels{};  ///< labels that a holder must have

    const RowHolder* find(RaftNode node) const;
    RowHolder* find(RaftNode node);
    bool operator==(const PlacedRange& other) const;
};

/// Non-overlapping ranges in key order. Keys outside of them are stored on all nodes.
using PlacedRanges = std::vector<PlacedRange>;

/// Returns the first range that ends after `key`.
PlacedRanges::const_iterator range_from(const PlacedRanges& ranges, std::string_view key);
/// Returns the range that contains `key`, or nullptr if the key is stored on all nodes.
const PlacedRange* range_of(const PlacedRanges& ranges, std::string_view key);
/// Inserts `range`, replacing the ranges that start within it.
void put_range(PlacedRanges& ranges, PlacedRange range);

/// start(u32 size, bytes) end(u32 size, bytes) replicas(u32) holders(u32) { node(u64) flags(u8: 1
/// fills, 2 leaves) since(u64) applies(u64) }* labels(u32 size, bytes).
std::string encode_range(const PlacedRange& range);
Result<PlacedRange> decode_range(std::string_view bytes);

}  // namespace aerolith
