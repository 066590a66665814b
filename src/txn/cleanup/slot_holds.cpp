#include "txn/cleanup/slot_holds.h"

#include "storage/encoding/fields.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

std::string slot_key(std::string_view name) {
    std::string key(kSlotIndexPrefix);
    (key += name) += '\0';
    return key;
}

Result<SlotHold> decode_slot_hold(std::string_view row) {
    SlotHold hold;
    FieldReader reader(row);
    reader(hold);
    if (reader.finish().ok()) return hold;
    return Error(SqlState::kDataCorrupted, "stored replication slot is corrupt");
}

Result<std::vector<SlotHold>> read_slot_holds(MvccStore& store) {
    const KeySpan span = KeySpan::of_prefix(kSlotIndexPrefix);
    std::vector<SlotHold> holds;
    const auto rows = store.engine().iterate(Family::kRows, span.start, span.end);
    for (rows->seek(span.start); rows->valid(); rows->next())
        if (!TRY(read_version_head(rows->value())).deleted)
            holds.push_back(TRY(decode_slot_hold(rows->value().substr(VersionHead::kBytes))));
    TRY(rows->status());
    return holds;
}

Status erase_slots_of(Oid database, Transaction& transaction, MvccStore& store) {
    for (const SlotHold& hold : TRY(read_slot_holds(store))) {
        if (hold.database != database) continue;
        const std::string key = slot_key(hold.name);
        TRY(transaction.lock_row(key, RowLockMode::kUpdate));
        RowBuffer row;
        if (TRY(transaction.latest(key, row)).exists() &&
            TRY(decode_slot_hold(row.view())).database == database)
            TRY(transaction.erase(key));
    }
    return {};
}

}  // namespace aerolith
