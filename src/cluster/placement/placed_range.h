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
    /// The node is backfilling: it applies new writes while it copies the existing rows
    bool fills = false;
    bool leaves = false;  ///< this replica is to be removed once enough other nodes have the rows
    /// The oldest snapshot that the node can serve. While `fills` is set, the snapshot that it is copying.
    Timestamp since;
    /// The node applies writes to the range from the system group's log entries after this index
    RaftIndex applies = 0;
    /// Returns the state as shown to operators.
    std::string_view state_name() const {
        return fills ? "backfilling" : leaves ? "leaving" : "complete";
    }
    bool operator==(const RowHolder&) const = default;
};

/// A key range whose rows are stored only on the listed nodes.
struct PlacedRange {
    KeySpan span;
    std::uint32_t replicas = 0;  ///< replication factor; 0: all eligible nodes
    std::vector<RowHolder> holders;
    NodeLabels labels{};  ///< labels that a node must have to store the range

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

/// Encodes the range as start(u32 size, bytes) end(u32 size, bytes) replicas(u32) holder_count(u32) holder* labels(u32
/// size, bytes). Each RowHolder is node(u64) flags(u8: 1 for `fills`, 2 for `leaves`) since(u64) applies(u64).
std::string encode_range(const PlacedRange& range);
Result<PlacedRange> decode_range(std::string_view bytes);

}  // namespace aerolith
