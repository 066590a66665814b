#include "catalog/partitions.h"
#include "catalog/tree_owners.h"
#include "session/system_view_context.h"
#include "sysviews/fixed_rows.h"
#include "sysviews/pg_catalog/pg_opclass.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "types/type_info.h"

namespace aerolith {

Status produce_pg_partitioned_table(SystemViewContext& context, RowBuilder& row) {
    const Catalog& catalog = context.session.catalog();
    for (const auto& [oid, table] : catalog.relations()) {
        if (!table->partition_key) continue;
        const PartitionKey& key = *table->partition_key;
        std::vector<Oid> numbers, classes, collations;
        for (const IndexColumn& column : key.columns) {
            numbers.push_back(static_cast<Oid>(column.number));
            classes.push_back(listed_class(column, key.strategy == 'h' ? "hash" : "btree"));
            const Collation* collation =
                find_collation(column.collation.empty() && column.number > 0
                                   ? table->column(column.number).collation
                                   : column.collation);
            collations.push_back(collation ? collation->oid : type_info(column.type.oid).collation);
        }
        const RelationPtr rest = default_partition(*table, catalog);
        row.set("partrelid", oid).set("partstrat", key.strategy).set("partnatts", numbers.size());
        row.set("partdefid", rest ? rest->oid : kInvalidOid).set("partattrs", vector_text(numbers));
        if (std::ranges::count(numbers, 0U) > 0) row.set("partexprs", TreeAddress{oid}.text());
        row.set("partclass", vector_text(classes)).set("partcollation", vector_text(collations));
        TRY(row.emit());
    }
    return {};
}

}  // namespace aerolith
