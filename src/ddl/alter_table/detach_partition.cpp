// ALTER TABLE ... DETACH PARTITION [CONCURRENTLY | FINALIZE]
#include "catalog/ledger_options.h"
#include "catalog/partitions.h"
#include "ddl/access/mask_invariants.h"
#include "ddl/alter_table/table_alteration.h"
#include "ddl/names.h"
#include "ddl/tables/parents.h"
#include "ddl/tables/partition_parts.h"
#include "ddl/tables/referencing.h"

namespace aerolith {
namespace {

Result<RelationPtr> lock_partition(const ast::RelationName& name, const RelationDescriptor& parent,
                                   RelationLockMode mode, StatementContext& context) {
    // The role owns only the parent, so it must not queue for the lock of an unrelated table.
    RelationPtr table = TRY(find_relation(name, context));
    if (table->parents == std::vector{parent.oid})
        table = TRY(lock_table_or_foreign(name, mode, context));
    if (table->parents == std::vector{parent.oid}) return table;
    return error(SqlState::kUndefinedTable, "relation \"{}\" is not a partition of relation \"{}\"",
                 table->name, parent.name);
}

/// Calls `hide`, which removes the partition's rows from the parent. Fails with 23503 if a foreign key still references
/// one of those rows.
Status hide_partition_rows(const RelationDescriptor& partition, const RelationDescriptor& parent,
                           StatementContext& context, const std::function<Status()>& hide) {
    std::map<Oid, std::string> names;
    for (const ForeignKeyUse& use : references_to_rows(parent, context.catalog(), true)) {
        TRY(lock_with_descendants(use.table->oid, RelationLockMode::kShare, context));
        names[use.constraint().oid] =
            name_at_partition(use.constraint(), *use.table, partition.oid, context.catalog());
    }
    TRY(hide());
    for (const ForeignKeyUse& use : references_to_rows(parent, context.catalog(), true)) {
        Status kept = verify_foreign_key(use, context.internal_queries(), context.format());
        if (kept.ok()) continue;
        if (kept.error().state() != SqlState::kForeignKeyViolation) return kept;
        const auto name = names.try_emplace(use.constraint().oid, use.constraint().name).first;
        std::string key = kept.error().diagnostic().detail;
        const std::size_t end = key.rfind(" is not present in table");
        if (end == key.npos) return kept;
        key.resize(end);
        return error(SqlState::kForeignKeyViolation,
                     "removing partition \"{}\" violates foreign key constraint \"{}\"",
                     partition.name, name->second)
            .detail(fmt::format("{} is still referenced from table \"{}\".", key, use.table->name));
    }
    return {};
}

Status check_may_begin_detach(const RelationDescriptor& parent, const Catalog& catalog) {
    if (default_partition(parent, catalog))
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot detach partitions concurrently when a default partition exists");
    for (Oid oid : catalog.children(parent.oid)) {
        if (const RelationPtr other = catalog.relation(oid); other->detach_pending)
            return error(SqlState::kObjectNotInPrerequisiteState,
                         "partition \"{}\" already pending detach in partitioned table \"{}.{}\"",
                         other->name, catalog.schema(parent.schema)->name, parent.name)
                .hint(kFinalizeHint);
    }
    return {};
}

}  // namespace

Status TableAlteration::detach_from_parent() {
    RelationDescriptor changed = *context_.catalog().relation(table_->oid);
    changed.parents.clear();
    TRY(keep_inherited_masks(changed, context_));
    changed.partition_bound.reset();
    changed.detach_pending = false;
    for (IndexDescriptor& index : changed.indexes) index.parent = kInvalidOid;
    for (ConstraintDescriptor& constraint : changed.constraints) constraint.parent = kInvalidOid;
    std::erase_if(changed.triggers,
                  [](const TriggerDescriptor& trigger) { return trigger.parent; });
    TRY(save(changed));
    TRY(resolve_orphans(true, ast::DropBehavior::kRestrict));
    return propagate_to_partitions(*table_, RelationLockMode::kAccessExclusive, context_);
}

Status TableAlteration::detach_partition(const ast::AlterTableCommand& command) {
    if (ledger_table_id(*table_))
        return ledger_forbids("remove a partition or child from", *table_);
    if (command.number == 1) return detach_concurrently(command.relation);
    const bool finalizes = command.number == 2;
    const RelationPtr table = TRY(
        lock_partition(command.relation, *table_, RelationLockMode::kAccessExclusive, context_));
    if (finalizes && !table->detach_pending)
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot complete detaching partition \"{}\"", table->name)
            .detail("There's no pending concurrent detach.");
    if (!finalizes && table->detach_pending)
        return error(SqlState::kObjectNotInPrerequisiteState, "cannot detach partition \"{}\"",
                     table->name)
            .detail("The partition is being detached concurrently or has an unfinished detach.")
            .hint(kFinalizeHint);
    const auto leave = [&] { return TableAlteration(table, context_).detach_from_parent(); };
    return finalizes ? leave() : hide_partition_rows(*table, *table_, context_, leave);
}

/// First hides the partition from new statements, then waits for transactions that have used the table.
Status TableAlteration::detach_concurrently(const ast::RelationName& name) {
    constexpr auto kMode = RelationLockMode::kShareUpdateExclusive;
    TRY(outside_block("ALTER TABLE ... DETACH CONCURRENTLY", context_));
    const RelationPtr table = TRY(lock_partition(name, *table_, kMode, context_));
    TRY(check_may_begin_detach(*table_, context_.catalog()));
    TRY(hide_partition_rows(*table, *table_, context_, [&] {
        RelationDescriptor pending = *context_.catalog().relation(table->oid);
        pending.detach_pending = true;
        return TableAlteration(table, context_).save(pending);
    }));
    const std::vector<ForeignKeyUse> references = references_to_rows(*table_, context_.catalog());
    TRY(context_.next_transaction());
    Transaction& transaction = context_.transaction();
    TRY(transaction.lock_relation(table_->oid, RelationLockMode::kAccessExclusive,
                                  WaitPolicy::kOutwait));
    // Like PostgreSQL, also wait for transactions that use a referencing table.
    for (const ForeignKeyUse& use : references)
        TRY(transaction.lock_relation(use.table->oid, RelationLockMode::kAccessExclusive,
                                      WaitPolicy::kOutwait));
    TRY(transaction.lock_relation(table_->oid, kMode));
    TRY(transaction.lock_relation(table->oid, RelationLockMode::kAccessExclusive));
    TRY(context_.refresh_catalog());
    const RelationPtr parent = context_.catalog().relation(table_->oid),
                      left = context_.catalog().relation(table->oid);
    if (!parent || !left)
        return error(SqlState::kObjectNotInPrerequisiteState, "{} \"{}\" was removed concurrently",
                     parent ? "partition" : "partitioned table",
                     parent ? table->name : table_->name);
    before_ = table_ = parent;
    // Another session may have run FINALIZE meanwhile.
    return left->detach_pending ? TableAlteration(left, context_).detach_from_parent() : Status();
}

}  // namespace aerolith
