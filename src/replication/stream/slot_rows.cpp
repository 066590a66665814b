#include "replication/stream/slot_rows.h"

#include "storage/encoding/fields.h"
#include "storage/encoding/stored_fields.h"
#include "storage/mvcc/mvcc_store.h"
#include "txn/cleanup/slot_holds.h"

namespace aerolith {
namespace {

Result<SlotState> state_of_hold(const SlotHold& hold) {
    SlotState slot;
    FieldReader reader(hold.state);
    reader(slot);
    if (!reader.is_complete()) reader(slot.definition.creator);
    if (reader.finish().ok()) return slot;
    return error(SqlState::kDataCorrupted, "stored replication slot \"{}\" is corrupt", hold.name);
}

/// Returns the empty string for a slot that does not exist.
std::string encode_slot_row(const std::optional<SlotState>& slot) {
    if (!slot) return {};
    SlotHold hold{slot->definition.name,
                  slot->definition.database,
                  {},
                  encode_stored_fields(*slot),
                  slot->definition.tables};
    if (const Oid creator = slot->definition.creator; creator != kInvalidOid)
        hold.state += encode_stored_fields(creator);
    if (!slot->invalidated) hold.after = timestamp_before(slot->confirmed);
    return encode_stored_fields(hold);
}

}  // namespace

Error no_such_slot(std::string_view name) {
    return error(SqlState::kUndefinedObject, "replication slot \"{}\" does not exist", name);
}

Status check_slot_valid(const SlotState& slot) {
    if (!slot.invalidated) return {};
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "can no longer get changes from replication slot \"{}\"", slot.definition.name)
        .detail(
            "This slot has been invalidated because it exceeded the maximum reserved size, or "
            "because a commit group with its changes was lost.")
        .hint(
            "Drop the slot and synchronize its consumer again. You might need to increase "
            "max_slot_wal_keep_size.");
}

SlotStatus status_of(SlotState slot, const JournalSize& retained) {
    if (slot.invalidated || retained.bytes == 0) return {std::move(slot)};
    const std::int64_t lag = system_clock().wall_micros() - retained.oldest.wall_micros();
    return {std::move(slot), {}, retained.bytes, std::max<std::int64_t>(lag, 0)};
}

Result<SlotStatus> measure_slot(TransactionManager& transactions, SlotState slot,
                                CancelToken& cancel) {
    if (slot.invalidated) return SlotStatus{std::move(slot)};
    const JournalSize retained = TRY(transactions.journals().measure(
        timestamp_before(slot.confirmed), transactions.visible(), cancel));
    return status_of(std::move(slot), retained);
}

Result<std::vector<SlotState>> read_slots(MvccStore& store) {
    std::vector<SlotState> slots;
    for (const SlotHold& hold : TRY(read_slot_holds(store)))
        slots.push_back(TRY(state_of_hold(hold)));
    return slots;
}

Result<SlotState> read_slot(MvccStore& store, std::string_view name) {
    RowBuffer row;
    const MvccStore::Version version = TRY(store.latest(slot_key(name), row));
    if (!version.found || version.deleted) return no_such_slot(name);
    return state_of_hold(TRY(decode_slot_hold(row.view())));
}

Result<std::optional<SlotState>> lock_slot_row(Transaction& transaction, std::string_view name) {
    const std::string key = slot_key(name);
    TRY(transaction.lock_row(key, RowLockMode::kUpdate));
    RowBuffer row;
    if (!TRY(transaction.latest(key, row)).exists()) return std::optional<SlotState>();
    const SlotHold hold = TRY(decode_slot_hold(row.view()));
    return std::optional(TRY(state_of_hold(hold)));
}

Result<std::optional<SlotState>> update_slot(TransactionManager& transactions, SessionSlot& session,
                                             std::string_view name, const SlotUpdate& update) {
    constexpr int kMaxAttempts = 10;
    const auto attempt = [&]() -> Result<std::optional<SlotState>> {
        const std::unique_ptr<Transaction> transaction = transactions.begin(session);
        TRY(transaction->begin_statement());
        std::optional<SlotState> slot = TRY(lock_slot_row(*transaction, name));
        const std::string before = encode_slot_row(slot);
        TRY(update(slot, *transaction));
        const std::string after = encode_slot_row(slot), key = slot_key(name);
        if (after == before) return slot;
        TRY(slot ? transaction->put(key, after, PutKind::kReplace) : transaction->erase(key));
        TRY(transaction->commit());
        return slot;
    };
    for (int attempts = 1;; ++attempts) {
        auto result = attempt();
        if (result.ok() || result.error().state() != SqlState::kSerializationFailure ||
            attempts == kMaxAttempts)
            return result;
    }
}

}  // namespace aerolith
