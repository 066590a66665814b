#include "ddl/tables/referencing.h"
#include "catalog/key_equality.h"
#include "catalog/partitions.h"
#include "ddl/drop/drop_plan.h"

namespace aerolith {

ForeignKeyUse foreign_key_use(const RelationPtr& table, std::size_t constraint,
                              const Catalog& catalog) {
    const ConstraintDescriptor& used = table->constraints[constraint];
    const RelationPtr referenced =
        used.kind == 'f' ? catalog.relation(used.referenced_table) : table;
    return {table, constraint, referenced, catalog.schema(table->schema)->name,
            catalog.schema(referenced->schema)->name};
}

std::vector<ForeignKeyUse> referencing_constraints(const RelationDescriptor& relation,
                                                   const Catalog& catalog, bool with_own) {
    std::vector<ForeignKeyUse> uses;
    for (const Oid oid : catalog.referencing(relation.oid)) {
        if (oid == relation.oid && !with_own) continue;
        const RelationPtr table = catalog.relation(oid);
        for (std::size_t i = 0; i < table->constraints.size(); ++i) {
            if (table->constraints[i].kind != 'f' ||
                table->constraints[i].referenced_table != relation.oid)
                continue;
            uses.push_back(foreign_key_use(table, i, catalog));
        }
    }
    std::ranges::sort(uses, {}, [](const ForeignKeyUse& use) { return use.constraint().oid; });
    return uses;
}

std::vector<ForeignKeyUse> references_to_rows(const RelationDescriptor& table,
                                              const Catalog& catalog, bool with_own) {
    std::vector<ForeignKeyUse> uses = referencing_constraints(table, catalog, with_own);
    if (!table.partition_bound) return uses;
    for (const RelationPtr& above :
         partition_ancestors(catalog.relation(table.parents[0]), catalog))
        std::ranges::move(referencing_constraints(*above, catalog, true), std::back_inserter(uses));
    return uses;
}

/// Removes a foreign key from its table. Does nothing if the table no longer exists.
static Status drop_foreign_key(const ForeignKeyUse& use, StatementContext& context) {
    RelationPtr table = context.catalog().relation(use.table->oid);
    if (!table) return {};
    RelationDescriptor changed = *table;
    std::erase_if(changed.constraints, [&](const ConstraintDescriptor& constraint) {
        return constraint.oid == use.constraint().oid;
    });
    return context.save(changed);
}

Status drop_references_through(const IndexDescriptor& index, const RelationDescriptor& table,
                               std::string_view what, bool cascade, StatementContext& context) {
    std::vector<std::string> lines;
    for (const ForeignKeyUse& use : referencing_constraints(table, context.catalog(), true)) {
        if (supporting_index(use.constraint(), table) != index.oid) continue;
        if (cascade) TRY(drop_foreign_key(use, context));
        if (use.constraint().parent) continue;
        const std::string key =
            fmt::format("constraint {} on table {}", use.constraint().name, use.table->name);
        lines.push_back(cascade ? "drop cascades to " + key
                                : key + " depends on index " + index.name);
    }
    return report_dependents(lines, cascade, what, context);
}

}  // namespace aerolith
