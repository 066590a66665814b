// CLUSTER and ALTER TABLE ... CLUSTER ON. A table normally stores its rows under the primary key. To store them in the
// order of another index, CLUSTER gives them ascending row IDs, and the primary key becomes a separate index.
#include "catalog/cold_rows.h"
#include "catalog/inheritance.h"
#include "catalog/partitions.h"
#include "ddl/access/authorize.h"
#include "ddl/access/maintenance_access.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/alter_table/table_alteration.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/command_progress.h"
#include "ddl/handlers.h"
#include "ddl/names.h"
#include "ddl/sharding/storage_id.h"
#include "ddl/tables/storage_clauses.h"
#include "ddl/tables/table_builder.h"
#include "parser/ast/maintenance.h"

namespace aerolith {
namespace {

Status check_clusterable(const IndexDescriptor& index) {
    constexpr SqlState kRefused = SqlState::kFeatureNotSupported;
    if (index.method != "btree")
        return error(
            kRefused,
            "cannot cluster on index \"{}\" because access method does not support clustering",
            index.name);
    if (index.predicate)
        return error(kRefused, "cannot cluster on partial index \"{}\"", index.name);
    if (!index.valid) return error(kRefused, "cannot cluster on invalid index \"{}\"", index.name);
    return {};
}

/// Returns the index to cluster on. An empty `name` selects the index marked as clustered.
Result<const IndexDescriptor*> cluster_index(const RelationDescriptor& table, std::string_view name,
                                             const Catalog& catalog) {
    for (const IndexDescriptor& index : table.indexes) {
        if (name.empty() ? !index.clustered : index.name != name) continue;
        TRY(check_clusterable(index));
        return &index;
    }
    if (name.empty())
        return error(SqlState::kUndefinedObject,
                     "there is no previously clustered index for table \"{}\"", table.name);
    if (catalog.find_index(table.schema, name).index)
        return error(SqlState::kWrongObjectType, "\"{}\" is not an index for table \"{}\"", name,
                     table.name);
    return error(SqlState::kUndefinedObject, "index \"{}\" for table \"{}\" does not exist", name,
                 table.name);
}

RelationDescriptor marked_for_cluster(RelationDescriptor table, Oid index) {
    for (IndexDescriptor& each : table.indexes) each.clustered = each.oid == index;
    return table;
}

Status choose_row_key(RelationDescriptor& table, const IndexDescriptor& order,
                      StatementContext& context) {
    table.key_columns.clear();
    for (IndexDescriptor& index : table.indexes)
        if (index.storage == table.storage) index.storage = TRY(new_storage_id(table, context));
    if (can_key_rows(order)) TableBuilder(table, context).place_rows();
    return allocate_new_storage(table, context);
}

/// REQUIRES: the table is locked.
Status cluster_rows(const RelationPtr& table, const IndexDescriptor& index, bool verbose,
                    StatementContext& context) {
    TRY(require_unused(*table, "CLUSTER", context));
    if (is_cold(*table)) return needs_warm_rows("cluster", *table);
    if (table->sharding.is_hashed()) return not_supported("CLUSTER of a hashed table");
    const bool is_in_order = index.storage == table->storage;
    RelationDescriptor changed = marked_for_cluster(*table, index.oid);
    if (!is_in_order) TRY(choose_row_key(changed, index, context));
    if (verbose)
        context.notice(Severity::kInfo, "clustering \"{}.{}\" using index scan on \"{}\"",
                       context.catalog().schema(table->schema)->name, table->name, index.name);
    TRY(context.save(changed));
    CommandProgress progress(ProgressView::kCluster, "CLUSTER", table->oid, "index scanning heap",
                             context);
    progress.set("cluster_index_relid", index.oid);
    const ScopedRoleSwitch owner(table->owner, context);
    return is_in_order
               ? Status()
               : rewrite_in_order(table, index, context.catalog().relation(table->oid), context);
}

/// Clusters each table in a separate transaction. Skips tables that the role may not maintain.
Status cluster_each(const std::vector<Oid>& indexes, bool verbose, StatementContext& context) {
    for (Oid oid : indexes) {
        TRY(context.next_transaction());
        const RelationPtr table = context.catalog().index(oid).table;
        if (!table || !may_maintain(*table, context)) continue;
        TRY(context.lock_latest(table->oid, RelationLockMode::kAccessExclusive));
        const Catalog::IndexLocation place = context.catalog().index(oid);
        if (!place.index) continue;
        TRY(check_clusterable(*place.index));
        TRY(cluster_rows(place.table, *place.index, verbose, context));
    }
    return {};
}

void add_leaf_indexes(const RelationDescriptor& table, Oid index, const Catalog& catalog,
                      std::vector<Oid>& leaves) {
    if (!table.partition_key) return leaves.push_back(index);
    for (Oid child : catalog.children(table.oid)) {
        const RelationPtr partition = catalog.relation(child);
        if (const IndexDescriptor* own = partition_of_index(*partition, index))
            add_leaf_indexes(*partition, own->oid, catalog, leaves);
    }
}

Result<RelationPtr> lock_clustered(const ast::RelationName& name, StatementContext& context) {
    for (Oid locked = kInvalidOid;;) {
        RelationPtr table = TRY(find_relation(name, context));
        TRY(require_maintain(*table, context));
        if (!table->has_rows()) return wrong_object_type(table->name, "table or materialized view");
        if (std::exchange(locked, table->oid) == table->oid) return table;
        TRY(context.lock_latest(locked, RelationLockMode::kAccessExclusive));
    }
}

Status cluster(const ast::ClusterStatement& statement, bool verbose, StatementContext& context) {
    std::vector<Oid> indexes;
    if (statement.relation.name.empty()) {
        for (const auto& [oid, table] : context.catalog().relations())
            for (const IndexDescriptor& index : table->indexes)
                if (index.clustered && !table->temporary) indexes.push_back(index.oid);
    } else {
        const RelationPtr table = TRY(lock_clustered(statement.relation, context));
        const IndexDescriptor& index =
            *TRY(cluster_index(*table, statement.index, context.catalog()));
        if (!table->partition_key) return cluster_rows(table, index, verbose, context);
        add_leaf_indexes(*table, index.oid, context.catalog(), indexes);
    }
    TRY(outside_block("CLUSTER", context));
    return cluster_each(indexes, verbose, context);
}

}  // namespace

Result<std::string> execute_cluster(const ast::ClusterStatement& statement,
                                    StatementContext& context) {
    bool verbose = false;
    for (const ast::Option& option : statement.options) {
        if (option.name != "verbose")
            return error(SqlState::kSyntaxError, "unrecognized CLUSTER option \"{}\"", option.name)
                .at(option.location);
        verbose = option_is_on(option);
    }
    TRY(cluster(statement, verbose, context));
    return std::string("CLUSTER");
}

Status TableAlteration::set_clustered(const ast::AlterTableCommand& command) {
    Oid index = kInvalidOid;
    if (command.kind == ast::AlterTableKind::kClusterOn)
        index = TRY(cluster_index(*table_, command.name, context_.catalog()))->oid;
    if (table_->partition_key)
        return Error(SqlState::kFeatureNotSupported,
                     "cannot mark index clustered in partitioned table");
    return save(marked_for_cluster(*table_, index));
}

}  // namespace aerolith
