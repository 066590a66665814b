#include "catalog/toast_tables.h"
#include "catalog/tree_owners.h"
#include "session/system_view_context.h"
#include "sysviews/pg_catalog/pg_opclass.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "types/text/collation.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

Status emit_index_row(RowBuilder& row, const RelationDescriptor& table,
                      const IndexDescriptor& index) {
    std::vector<Oid> numbers, collations, classes, options;
    for (const IndexColumn& column : index.columns) {
        numbers.push_back(static_cast<Oid>(column.number));
        const std::string& named = column.collation.empty() && column.number > 0
                                       ? table.column(column.number).collation
                                       : column.collation;
        const Collation* collation = named.empty() ? nullptr : find_collation(named);
        collations.push_back(collation ? collation->oid : type_info(column.type.oid).collation);
        classes.push_back(listed_class(column, index.method));
        options.push_back((column.descending ? 1U : 0U) | (column.nulls_first ? 2U : 0U));
    }
    for (std::int16_t number : index.included) numbers.push_back(static_cast<Oid>(number));
    row.set("indexrelid", index.oid)
        .set("indrelid", table.oid)
        .set("indnatts", numbers.size())
        .set("indnkeyatts", index.columns.size());
    const ConstraintDescriptor* constraint = table.constraint_of(index);
    row.set("indisunique", constraint ? constraint->kind != 'x' : index.unique)
        .set("indisexclusion", constraint && (constraint->kind == 'x' || constraint->has_period))
        .set("indnullsnotdistinct", index.nulls_not_distinct)
        .set("indisprimary", index.primary);
    row.set("indimmediate", !constraint || !constraint->deferrable)
        .set("indisvalid", index.valid)
        .set("indisclustered", index.clustered)
        .set("indisready", true)
        .set("indislive", true)
        .set("indisreplident", table.identity_index == index.oid);
    row.set("indkey", vector_text(numbers)).set("indcollation", vector_text(collations));
    row.set("indclass", vector_text(classes)).set("indoption", vector_text(options));
    if (std::ranges::count(numbers, 0U) > 0)
        row.set("indexprs", TreeAddress{table.oid, index.oid}.text());
    if (index.predicate) row.set("indpred", TreeAddress{table.oid, index.oid, true}.text());
    return row.emit();
}

}  // namespace

Status produce_pg_index(SystemViewContext& context, const ObjectFilter& filter, RowBuilder& row) {
    for (const Catalog* catalog : {&context.session.catalog(), &VirtualTables::keys()}) {
        for (const auto& [oid, relation] : catalog->relations())
            if (filter.accepts(oid, relation->name))
                for (const IndexDescriptor& index : relation->indexes)
                    TRY(emit_index_row(row, *relation, index));
    }
    for (const RelationPtr& toast : toast_tables(filter, context.session.catalog()))
        TRY(emit_index_row(row, *toast, toast->indexes.front()));
    return {};
}

}  // namespace aerolith
