#pragma once

#include <vector>

#include "txn/transaction.h"
#include "txn/writes/recorded_tables.h"

// Replication slots are system rows, replicated to every node and excluded from backups. On-disk format:
//
//   index 21: name 00 -> the fields of a SlotHold
namespace aerolith {

class MvccStore;

inline constexpr std::string_view kSlotIndexPrefix{"\0\0\0\x15", 4};
/// The system index of the key that signs the positions of API watches.
inline constexpr std::uint32_t kWatchKeyIndex = 33;
/// LockTag::high of the session-level locks on slots. No advisory lock of a user has this value.
inline constexpr std::uint32_t kSlotLocks = 3;

/// A stored replication slot, as far as transactions and garbage collection depend on it.
struct SlotHold {
    std::string name;
    Oid database = kInvalidOid;
    /// Changes and catalog versions after this timestamp are kept. nullopt if the slot is invalidated.
    std::optional<Timestamp> after;
    std::string state;  ///< interpreted by the replication layer
    RecordedTables tables{};

    void fields(auto& archive) { archive(name, database, after, state, tables); }
};

/// Returns the key of a slot's row.
std::string slot_key(std::string_view name);
/// Decodes a slot's row. Fails with XX001 if it is malformed.
Result<SlotHold> decode_slot_hold(std::string_view row);
/// Returns the latest committed slots in the local store, in name order.
Result<std::vector<SlotHold>> read_slot_holds(MvccStore& store);
/// Deletes the slots of a database that `transaction` drops or replaces.
Status erase_slots_of(Oid database, Transaction& transaction, MvccStore& store);

}  // namespace aerolith
