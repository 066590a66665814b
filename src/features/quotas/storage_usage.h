#pragma once

#include <map>
#include <mutex>

#include "features/quotas/storage_inventory.h"

namespace aerolith {

class NodeStorage;

/// Measures the logical size of roles and databases: the bytes of the keys and rows that a snapshot sees. The result is
/// exact, and so the same on all nodes. A range is read in full once; later calls read only its changes. Thread-safe.
class StorageUsage {
  public:
    explicit StorageUsage(NodeStorage& storage) : storage_(storage) {}

    /// REQUIRES: `at` is visible and protected from garbage collection, as for bytes_at().
    Result<StorageInventoryPtr> inventory(Timestamp at, CancelToken& cancel);
    Result<std::int64_t> bytes_at(const KeySpan& span, Timestamp at, CancelToken& cancel);
    Result<std::int64_t> bytes_at(const StorageInventory::Item& item, Timestamp at,
                                  CancelToken& cancel) {
        if (item.span.start.empty()) return item.definition_bytes;
        return bytes_at(item.span, at, cancel);
    }

    struct Measurement {
        StorageInventoryPtr inventory;
        std::vector<std::int64_t> bytes;  ///< for each of the objects
    };
    /// Measures roles and databases at a new snapshot, with their prepared transactions. Omits temporary tables.
    Result<Measurement> measure(std::span<const Oid> objects, CancelToken& cancel);
    /// Returns the size of each object's temporary tables on this node.
    Result<std::vector<std::int64_t>> temporary_bytes(std::span<const Oid> objects,
                                                      CancelToken& cancel);

  private:
    struct Size {
        Timestamp at;
        std::int64_t bytes = 0;
    };
    using SpanKey = std::pair<std::string, std::string>;

    /// Seals the ledgers with history of the objects, because only a sealed entry is stored under its table.
    Status seal_ledgers(std::span<const Oid> objects, CancelToken& cancel);

    NodeStorage& storage_;
    std::mutex mutex_;
    StorageInventoryPtr inventory_;
    Timestamp inventory_at_;
    std::uint64_t replacements_ = 0;  // MvccStore::replacements() for `inventory_`
    std::map<SpanKey, Size> sizes_;
};

}  // namespace aerolith
