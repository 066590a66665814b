#pragma once

#include <string>

#include "common/oid.h"
#include "common/result.h"

// The rows with which byzantine mode allocates OIDs, and thereby index ids:
//   system index 8: "oids"            -> an OidCounter
//                   'a' last (u32 BE) -> an OidRange; only while the cluster has organizations
namespace aerolith {

class MvccStore;
class NodeStorage;
class Transaction;

inline constexpr std::uint32_t kOidCounterIndex = 8;
inline constexpr std::string_view kOidCounterKey{"\0\0\0\x08oids", 8};

/// Backups and the other modes know only the OID sequence, so the sequence must stay ahead of the counter:
/// last <= reserved <= logged.
struct OidCounter {
    std::int64_t last = 0;      ///< the highest OID that may be in use
    std::int64_t reserved = 0;  ///< the last value that was taken from the sequence
    std::int64_t logged = 0;    ///< the sequence's logged value when the row was written

    void fields(auto& archive) { archive(last, reserved, logged); }
};

/// The OIDs that a node has taken from the counter. Without this record, a faulty node could fill or drop the index that
/// another node is about to create.
struct OidRange {
    Oid first = kInvalidOid, last = kInvalidOid;
    std::uint64_t node = 0;

    std::string key() const;
    void fields(auto& archive) { archive(first, last, node); }
};

/// Records that this node takes the OIDs from `first` to `last` in `transaction`, if the cluster has organizations.
Status record_oid_range(std::int64_t first, std::int64_t last, NodeStorage& storage,
                        Transaction& transaction);
/// Returns the node that has allocated an OID or index id, or 0 if that is not recorded.
Result<std::uint64_t> find_allocating_node(std::uint32_t id, MvccStore& store);

}  // namespace aerolith
