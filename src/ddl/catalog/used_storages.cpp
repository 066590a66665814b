#include "ddl/catalog/used_storages.h"

#include "catalog/descriptor_codec.h"
#include "ddl/catalog/catalog_store.h"
#include "executor/rows/table_format.h"
#include "storage/mvcc/ledger_keys.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

Result<std::set<IndexId>> read_used_storages(MvccStore& store) {
    constexpr Timestamp kNewest{UINT64_MAX};
    const auto cursor = store.scan(KeySpan::of_prefix(index_prefix(kDescriptorIndex)), kNewest,
                                   Direction::kForward);
    std::set<IndexId> used;
    KeyValueBatch batch;
    RowBuffer sealed;
    do {
        TRY(cursor->next(batch, kVectorSize));
        for (std::size_t i = 0; i < batch.size(); ++i) {
            const DescriptorKey key = TRY(parse_descriptor_key(batch.key(i)));
            if (key.object_class == ObjectClass::kDatabase &&
                TRY(store.get(ledger_key(key.oid, LedgerRow::kSize), kNewest, sealed)))
                used.insert(kLedgerBlockIndex);
            if (key.object_class != ObjectClass::kRelation) continue;
            const RelationDescriptor relation = TRY(decode_relation(batch.value(i)));
            for (const IndexId storage : relation.storages()) used.insert(storage);
            if (const std::optional<RowCopy>& copy = relation.copy)
                used.insert(copy->storages.begin(), copy->storages.end());
        }
    } while (!batch.empty());
    return used;
}

}  // namespace aerolith
