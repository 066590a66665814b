#pragma once

#include "catalog/descriptors.h"
#include "txn/session_slot.h"
#include "txn/transaction.h"
#include "txn/writes/storage_meter.h"

namespace aerolith {

/// Charges the following writes to the table and its indexes to the storage quotas that cover it. Returns the
/// transaction's meter, which may be nullptr. Cheap enough to be called for each row.
inline StorageMeter* assign_storages(const RelationDescriptor& table, Transaction& transaction) {
    StorageMeter* meter = transaction.session().storage_meter;
    if (!meter) return nullptr;
    meter->is_deleting = false;  // an index expression can write while a row is deleted
    if (std::exchange(meter->assigned_table, table.storage) != table.storage &&
        meter->covers(table.owner))
        for (const IndexId storage : table.storages()) meter->assign(storage, table.owner);
    return meter;
}

/// Like assign_storages(), for one index, which the table's descriptor need not have yet.
inline void assign_storage(const IndexDescriptor& index, const RelationDescriptor& table,
                           Transaction& transaction) {
    if (StorageMeter* meter = transaction.session().storage_meter)
        meter->assign(index.storage, table.owner);
}

}  // namespace aerolith
