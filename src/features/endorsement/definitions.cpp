#include "features/endorsement/definitions.h"

#include "catalog/endorsed_tables.h"
#include "catalog/index_kind.h"
#include "catalog/index_methods.h"
#include "catalog/inheritance.h"
#include "ddl/catalog/catalog_store.h"
#include "ddl/statement_context.h"
#include "txn/node/node_storage.h"
#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

Error endorsed_cannot(const RelationDescriptor& table, std::string_view action) {
    return error(SqlState::kFeatureNotSupported, "endorsed table \"{}\" cannot {}", table.name,
                 action);
}

Status check_endorsed_table(const RelationDescriptor& table, ast::StatementKind statement,
                            const Catalog& catalog) {
    constexpr std::string_view kNoStatements =
        "Its changes have no statement that other nodes could repeat.";
    if (table.kind != RelationKind::kTable || table.temporary || table.server)
        return error(SqlState::kFeatureNotSupported,
                     "\"{}\" cannot be endorsed because it is not a permanent table", table.name);
    if (table.expiry)
        return endorsed_cannot(table, "have row expiry")
            .detail(std::string(kNoStatements))
            .hint("Schedule a DELETE statement instead.");
    if (table.copy) return endorsed_cannot(table, "be rewritten online");
    for (const IndexDescriptor& index : table.indexes) {
        if (!kind_of(index).encode_entry && !uses_zone_maps(index))
            return endorsed_cannot(table, fmt::format("have an index of kind {}", index.method))
                .detail(fmt::format("Index \"{}\" is maintained in the background. {}", index.name,
                                    kNoStatements));
        if (!index.valid && !table.partition_key && statement != ast::StatementKind::kDrop)
            return endorsed_cannot(table, "have an index that is built concurrently")
                .hint("Build the index without CONCURRENTLY.");
    }
    for (const ConstraintDescriptor& key : table.constraints)
        if (const RelationPtr other =
                key.kind == 'f' ? catalog.relation(key.referenced_table) : nullptr;
            other && !is_endorsed(*other))
            return endorsed_cannot(
                       table,
                       fmt::format("reference table \"{}\", which is not endorsed", other->name))
                .detail("A single node could delete the referenced rows.")
                .hint("Endorse the referenced table first, and the referencing table last.");
    return {};
}

/// Waits for the writers of the table, which have not recorded their statements.
Result<RelationPtr> lock_for_endorsement(Oid table, StatementContext& context) {
    TRY(context.transaction().lock_relation(table, RelationLockMode::kAccessExclusive));
    TRY(context.storage().transactions().catch_up(context.cancel_token()));
    TRY(context.refresh_catalog());
    return context.catalog().relation(table);
}

Status make_endorsed(Oid oid, StatementContext& context) {
    const RelationPtr child = TRY(lock_for_endorsement(oid, context));
    if (!child || is_endorsed(*child)) return {};
    if (child->server || child->temporary)
        return check_endorsed_table(*child, ast::StatementKind::kAlterTable, context.catalog());
    RelationDescriptor changed = *child;
    const std::string prefix = fmt::format("{}=", kEndorsedOption);
    std::erase_if(changed.options,
                  [&](const std::string& each) { return each.starts_with(prefix); });
    changed.options.push_back(prefix + "true");
    return context.save(changed);
}

/// Returns the table as it was before the statement, or nullopt if the statement has created it.
Result<std::optional<RelationDescriptor>> table_before(Oid oid, const FinishedDefinition& statement,
                                                       StatementContext& context) {
    Transaction& transaction = context.transaction();
    RowBuffer row;
    if (!TRY(transaction.get({transaction.visible(), statement.first_command},
                             context.store().descriptor_key(ObjectClass::kRelation, oid), row)))
        return std::optional<RelationDescriptor>();
    return std::optional(TRY(decode_relation(row.view())));
}

Result<std::set<Oid>> changed_relations(const FinishedDefinition& statement,
                                        StatementContext& context) {
    std::set<Oid> changed;
    for (const std::string& key : context.store().changes().subspan(statement.first_change))
        if (const DescriptorKey object = TRY(parse_descriptor_key(key));
            object.object_class == ObjectClass::kRelation)
            changed.insert(object.oid);
    return changed;
}

/// Returns an endorsed table that needs `table` to be endorsed, or nullptr.
RelationPtr find_endorsed_user(const RelationDescriptor& table, const Catalog& catalog) {
    for (const auto& [oid, other] : catalog.relations())
        if (is_endorsed(*other) &&
            (std::ranges::count(table.parents, oid) > 0 ||
             std::ranges::count(other->constraints, table.oid,
                                &ConstraintDescriptor::referenced_table) > 0))
            return other;
    return nullptr;
}

}  // namespace

std::set<IndexId> endorsed_indexes(const Catalog& catalog) {
    std::set<IndexId> indexes;
    for (const auto& [oid, table] : catalog.relations())
        if (is_endorsed(*table))
            for (const IndexId index : table->storages())
                if (index >= kFirstUserIndex) indexes.insert(index);
    return indexes;
}

Status check_endorsed_definitions(const FinishedDefinition& statement, bool is_enforced,
                                  StatementContext& context) {
    for (const Oid oid : TRY(changed_relations(statement, context))) {
        const RelationPtr table = context.catalog().relation(oid);
        if (!table) continue;
        const bool inherits = std::ranges::any_of(table->parents, [&](Oid parent) {
            const RelationPtr found = context.catalog().relation(parent);
            return found && is_endorsed(*found);
        });
        // Only ALTER TABLE removes the option.
        if (!is_endorsed(*table) && !inherits && statement.kind != ast::StatementKind::kAlterTable)
            continue;
        const std::optional<RelationDescriptor> before = TRY(table_before(oid, statement, context));
        if (before && is_endorsed(*before) && !is_endorsed(*table)) {
            if (const RelationPtr user = find_endorsed_user(*table, context.catalog()))
                return error(SqlState::kFeatureNotSupported,
                             "table \"{}\" must stay endorsed because endorsed table \"{}\" is its "
                             "parent or references it",
                             table->name, user->name)
                    .hint("Reset the option of that table first.");
            continue;
        }
        if ((!is_endorsed(*table) && !inherits) || (before && is_endorsed(*before))) continue;
        TRY(make_endorsed(oid, context));
        for (const RelationPtr& child : descendants_of(oid, context.catalog()))
            TRY(make_endorsed(child->oid, context));
        if (!is_enforced && !inherits)
            context.notice(Severity::kWarning,
                           "table \"{}\" needs no endorsements until the cluster is in byzantine "
                           "mode and has four members",
                           table->name);
    }
    for (const Oid oid : TRY(changed_relations(statement, context)))
        if (const RelationPtr table = context.catalog().relation(oid); table && is_endorsed(*table))
            TRY(check_endorsed_table(*table, statement.kind, context.catalog()));
    return {};
}

}  // namespace aerolith
