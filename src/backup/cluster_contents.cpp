#include "backup/cluster_contents.h"

#include "executor/catalog/catalog_store.h"

namespace aerolith {

Result<std::vector<CatalogPtr>> load_catalogs(Transaction& transaction, Timestamp moment) {
    const CatalogPtr shared = TRY(CatalogStore(transaction, kPostgresDatabase).load(moment));
    std::vector<CatalogPtr> catalogs;
    for (const auto& [database, descriptor] : shared->databases())
        catalogs.push_back(TRY(CatalogStore(transaction, database).load(moment)));
    return catalogs;
}

std::vector<std::pair<RelationPtr, CatalogPtr>> lasting_relations(
    const std::vector<CatalogPtr>& catalogs) {
    std::vector<std::pair<RelationPtr, CatalogPtr>> relations;
    for (const CatalogPtr& catalog : catalogs)
        for (const auto& [oid, relation] : catalog->relations())
            if (!relation->temporary) relations.emplace_back(relation, catalog);
    std::ranges::sort(relations, {}, [](const auto& each) { return each.first->oid; });
    return relations;
}

Status scan_entries(
    Transaction& transaction, const Snapshot& snapshot, const KeySpan& span, CancelToken& cancel,
    const std::function<Result<bool>(std::string_view key, std::string_view row)>& each) {
    const std::unique_ptr<ScanCursor> cursor = TRY(transaction.scan(snapshot, span));
    KeyValueBatch batch;
    for (;;) {
        TRY(cancel.check());
        TRY(cursor->next(batch, kVectorSize));
        if (batch.empty()) return {};
        for (std::size_t i = 0; i < batch.size(); ++i)
            if (!TRY(each(batch.key(i), batch.value(i)))) return {};
    }
}

}  // namespace aerolith
