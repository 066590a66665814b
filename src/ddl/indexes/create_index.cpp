#include "catalog/inheritance.h"
#include "ddl/access/authorize.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/alter_table/table_alteration.h"
#include "ddl/command_progress.h"
#include "ddl/handlers.h"
#include "ddl/indexes/index_build.h"
#include "ddl/sharding/replica_placement.h"
#include "ddl/tables/partition_parts.h"
#include "ddl/tables/table_builder.h"
#include "ddl/utility_binder.h"
#include "executor/expression/evaluator.h"

namespace aerolith {
namespace {

/// Evaluates constant predicates, so that their errors are raised now and not on the first insert. For a
/// partitioned table, evaluates those of the attached indexes, each as the owner of its partition.
Status try_constant_conditions(const RelationDescriptor& table, const IndexDescriptor& index,
                               StatementContext& context) {
    if (!index.predicate) return {};
    if (table.partition_key) {
        for (const RelationPtr& partition : descendants_of(table.oid, context.catalog()))
            for (const IndexDescriptor& attached : partition->indexes)
                if (attached.parent == index.oid)
                    TRY(try_constant_conditions(*partition, attached, context));
        return {};
    }
    const ScopedRoleSwitch owner(table.owner, context);
    const IndexExpressions bound = TRY(
        UtilityBinder(context.bind_environment()).bind_index(table, index, numbered_row(table)));
    for (const ExprPtr& condition : bound.predicate)
        if (!contains_kind(*condition, ExprKind::kColumn))
            TRY(evaluate_scalar(*condition, *context.make_exec_context()));
    return {};
}

}  // namespace

Result<std::string> execute_create_index(const ast::CreateIndexStatement& statement,
                                         StatementContext& context) {
    if (statement.concurrently) TRY(outside_block("CREATE INDEX CONCURRENTLY", context));
    const RelationPtr table = TRY(lock_indexed(
        statement.relation,
        statement.concurrently ? RelationLockMode::kShareUpdateExclusive : RelationLockMode::kShare,
        context));
    TRY(require_owner(*table, context));
    TRY(require_create(table->schema, context));
    TRY(require_unused(*table, "CREATE INDEX", context));
    if (!statement.name.empty()) {
        bool taken = context.catalog().find_index(table->schema, statement.name).index ||
                     context.catalog().find_relation(table->schema, statement.name);
        if (taken && statement.if_not_exists) {
            context.notice(Severity::kNotice, "relation \"{}\" already exists, skipping",
                           statement.name);
            return std::string("CREATE INDEX");
        }
    }
    if (statement.concurrently && table->partition_key)
        return error(SqlState::kFeatureNotSupported,
                     "cannot create index on partitioned table \"{}\" concurrently", table->name);
    RelationDescriptor changed = *table;
    TableBuilder builder(changed, context);
    IndexDescriptor index = TRY(builder.make_index(statement));
    if (!table->partition_key) TRY(try_constant_conditions(*table, index, context));
    // A temporary table has no concurrent writers, so it needs no concurrent build.
    index.valid = !statement.concurrently || table->temporary;
    if (statement.only && table->partition_key)
        index.valid = context.catalog().children(table->oid).empty();
    TRY(claim_relation_name(changed.schema, index.name, index.oid, context));
    changed.indexes.push_back(index);
    TRY(check_partitioned(changed, context.catalog()));
    TRY(context.save(changed));
    const RelationPtr indexed = context.catalog().relation(table->oid);
    if (!index.valid && !table->partition_key) {
        TRY(place_table_replicas(*indexed, context));
        TRY(context.next_transaction());
        TRY(build_index_concurrently(indexed, index, context));
        return std::string("CREATE INDEX");
    }
    CommandProgress progress(ProgressView::kCreateIndex, "CREATE INDEX", table->oid,
                             "building index", context);
    progress.set("index_relid", index.oid);
    if (table->partition_key) {
        for (const RelationPtr& partition : descendants_of(table->oid, context.catalog()))
            if (!partition->partition_key) progress.add("partitions_total", 1);
        if (!statement.only)
            TRY(TableAlteration::propagate_to_partitions(*indexed, RelationLockMode::kShare,
                                                         context));
        TRY(try_constant_conditions(*indexed, index, context));
    } else {
        TRY(build_index(indexed, index, context));
    }
    return std::string("CREATE INDEX");
}

}  // namespace aerolith
