#pragma once

#include <functional>
#include <map>

#include "catalog/ledger_options.h"
#include "catalog/storage_quotas.h"
#include "runtime/wait.h"
#include "storage/encoding/key_value.h"
#include "storage/timestamp.h"

namespace aerolith {

class MvccStore;

/// The facts about one descriptor of a database that matter for storage.
struct StoredDefinition {
    Oid owner = kInvalidOid;
    std::int64_t bytes = 0;  ///< of the catalog row
    std::vector<IndexId> storages = {};
    bool is_temporary = false;
    LedgerTableId ledger = 0;

    /// Returns whether the row at a descriptor key counts. Shared objects and planner statistics do not.
    static bool is_counted(std::string_view key);
    static Result<StoredDefinition> decode(std::string_view key, std::string_view row);
};

/// Everything that counts as storage, with its owner, as of one snapshot.
struct StorageInventory {
    struct Item {
        KeySpan span;  ///< empty for the definitions of `owner`
        Oid database = kInvalidOid;
        Oid owner = kInvalidOid;  ///< kInvalidOid if the item counts only for its database
        bool is_temporary = false;
        bool is_ledger = false;
        std::int64_t definition_bytes = 0;
    };

    Catalog shared;  ///< has only the roles and databases
    std::map<std::string, StoredDefinition, std::less<>> definitions;  ///< by descriptor key
    std::map<Oid, std::vector<Item>> large_objects;                    ///< by database
    std::vector<Item> items;
    /// The positions in `items` for each role and database, including the items of those that share its quota.
    std::map<Oid, std::vector<std::size_t>> charged;

    std::span<const std::size_t> items_of(Oid object) const;
};
using StorageInventoryPtr = std::shared_ptr<const StorageInventory>;

/// Reads the inventory at `at`. If `older` is that at the earlier time `since`, decodes only the changes, and returns
/// `older` itself if there are none.
Result<StorageInventoryPtr> read_storage_inventory(MvccStore& store, Timestamp at,
                                                   StorageInventoryPtr older, Timestamp since,
                                                   CancelToken& cancel);

/// Visits rows that every node stores, up to the first error.
Status scan_system_rows(
    MvccStore& store, const KeySpan& span, Timestamp at, CancelToken& cancel,
    const std::function<Status(std::string_view key, std::string_view row)>& visit);

}  // namespace aerolith
