// ALTER TABLE support for partitioned tables and their partitions.
#include "catalog/inheritance.h"
#include "catalog/partitions.h"
#include "ddl/access/authorize.h"
#include "ddl/alter_table/table_alteration.h"
#include "ddl/indexes/index_build.h"
#include "ddl/names.h"
#include "ddl/objects/foreign_data.h"
#include "ddl/tables/parents.h"
#include "ddl/tables/partition_bound.h"
#include "ddl/tables/partition_parts.h"
#include "ddl/tables/referencing.h"
#include "ddl/tables/stored_expressions.h"
#include "ddl/tables/table_builder.h"

namespace aerolith {
namespace {

Status check_attachable(const RelationDescriptor& table, const RelationDescriptor& parent,
                        StatementContext& context) {
    const Catalog& catalog = context.catalog();
    constexpr SqlState kWrong = SqlState::kWrongObjectType;
    if (table.partition_bound) return error(kWrong, "\"{}\" is already a partition", table.name);
    if (!table.parents.empty())
        return Error(kWrong, "cannot attach inheritance child as partition");
    if (!table.partition_key && !catalog.children(table.oid).empty())
        return Error(kWrong, "cannot attach inheritance parent as partition");
    if (is_part_of(parent, table.oid, catalog)) return circular_inheritance(parent, table);
    if (table.of_type) return Error(kWrong, "cannot attach a typed table as partition");
    for (const ConstraintDescriptor& key : parent.constraints)
        if (key.referenced_table == table.oid)
            return error(SqlState::kFeatureNotSupported,
                         "cannot attach table \"{}\" as a partition because it is referenced by "
                         "foreign key \"{}\"",
                         table.name, key.name);
    TRY(check_same_persistence(table, parent, "attach"));
    for (const ColumnDescriptor& column : table.columns) {
        if (column.identity)
            return error(SqlState::kObjectNotInPrerequisiteState,
                         "table \"{}\" being attached contains an identity column \"{}\"",
                         table.name, column.name)
                .detail("The new partition may not contain an identity column.");
        if (!column.dropped && !parent.find_column(column.name))
            return error(SqlState::kDatatypeMismatch,
                         "table \"{}\" contains column \"{}\" not found in parent \"{}\"",
                         table.name, column.name, parent.name)
                .detail("The new partition may contain only the columns present in parent.");
    }
    return check_inheritance_compatible(table, parent, context);
}

/// All partitions share the identity of the root, so only a change of the whole table can add, alter or drop it.
Status check_identity_target(ast::AlterTableKind kind, const RelationDescriptor& table, bool only) {
    using enum ast::AlterTableKind;
    const std::string_view action = kind == kAddIdentity    ? "add identity to a column of"
                                    : kind == kSetIdentity  ? "change identity column of"
                                    : kind == kDropIdentity ? "drop identity from a column of"
                                                            : "";
    if (action.empty()) return {};
    if (only && table.partition_key)
        return error(SqlState::kInvalidTableDefinition, "cannot {} only the partitioned table",
                     action)
            .hint("Do not specify the ONLY keyword.");
    if (!table.partition_bound) return {};
    return error(SqlState::kInvalidTableDefinition, "cannot {} a partition", action);
}

/// A partitioned index is invalid while the index of one of its partitions is.
Status invalidate_upwards(Oid index, StatementContext& context) {
    while (index != kInvalidOid && context.catalog().index(index).index->valid) {
        const Catalog::IndexLocation place = context.catalog().index(index);
        index = place.index->parent;
        TRY(set_valid(place, false, context));
    }
    return {};
}

Status check_index_attachable(const Catalog::IndexLocation& own,
                              const Catalog::IndexLocation& parent, StatementContext& context) {
    const auto obstacle = [&](std::string detail,
                              SqlState state = SqlState::kObjectNotInPrerequisiteState) {
        return error(state, "cannot attach index \"{}\" as a partition of index \"{}\"",
                     own.index->name, parent.index->name)
            .detail(std::move(detail));
    };
    if (partition_of_index(*own.table, parent.index->oid))
        return obstacle(fmt::format("Another index is already attached for partition \"{}\".",
                                    own.table->name));
    if (own.index->parent)
        return obstacle(
            fmt::format("Index \"{}\" is already attached to another index.", own.index->name));
    if (!own.table->partition_bound || own.table->parents[0] != parent.table->oid)
        return obstacle(
            fmt::format("Index \"{}\" is not an index on any partition of table \"{}\".",
                        own.index->name, parent.table->name));
    if (parent.index->constraint && !own.index->constraint)
        return obstacle(fmt::format("The index \"{}\" belongs to a constraint in table \"{}\" but "
                                    "no constraint exists for index \"{}\".",
                                    parent.index->name, parent.table->name, own.index->name),
                        SqlState::kInvalidObjectDefinition);
    if (TRY(index_matches(*own.index, *own.table, *parent.index, *parent.table, context)))
        return {};
    return obstacle("The index definitions do not match.", SqlState::kInvalidObjectDefinition);
}

/// An index created ON ONLY a partitioned table becomes valid once every partition has a valid index.
Status validate_upwards(Oid index, StatementContext& context) {
    while (index != kInvalidOid) {
        const Catalog::IndexLocation place = context.catalog().index(index);
        for (Oid child : context.catalog().children(place.table->oid)) {
            const IndexDescriptor* own =
                partition_of_index(*context.catalog().relation(child), index);
            if (!own || !own->valid) return {};
        }
        index = place.index->parent;
        TRY(set_valid(place, true, context));
    }
    return {};
}

}  // namespace

Status TableAlteration::check_partitioning(const ast::AlterTableCommand& command, bool only) const {
    using enum ast::AlterTableKind;
    const bool leaves_partitions =
        only && table_->partition_key && !context_.catalog().children(table_->oid).empty();
    const ColumnDescriptor* column = table_->find_column(command.name);
    if (table_->detach_pending)
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot alter partition \"{}\" with an incomplete detach", table_->name)
            .hint(kFinalizeHint);
    TRY(check_identity_target(command.kind, *table_, only));
    if (command.kind == kAddColumn && table_->partition_bound)
        return Error(SqlState::kWrongObjectType, "cannot add column to a partition");
    if ((command.kind == kInherit || command.kind == kNoInherit) &&
        (table_->partition_bound || table_->partition_key))
        return error(SqlState::kWrongObjectType, "cannot change inheritance of {}",
                     table_->partition_bound ? "a partition" : "partitioned table");
    if ((command.kind == kDropColumn || command.kind == kAlterColumnType) && column &&
        TRY(is_in_partition_key(*table_, column->number, context_)))
        return error(
            SqlState::kInvalidTableDefinition,
            "cannot {} column \"{}\" because it is part of the partition key of relation \"{}\"",
            command.kind == kDropColumn ? "drop" : "alter", column->name, table_->name);
    if (changes_shards(command) && table_->partition_key)
        return error(SqlState::kWrongObjectType,
                     "cannot split or merge the shards of partitioned table \"{}\"", table_->name)
            .hint("Split or merge its partitions.");
    if (!leaves_partitions) return {};
    if (command.kind == kDropColumn)
        return Error(SqlState::kInvalidTableDefinition,
                     "cannot drop column from only the partitioned table when partitions exist")
            .hint("Do not specify the ONLY keyword.");
    if (command.kind == kAddConstraint &&
        command.constraint->kind == ast::ConstraintKind::kForeignKey)
        return error(SqlState::kWrongObjectType,
                     "cannot use ONLY for foreign key on partitioned table \"{}\" referencing "
                     "relation \"{}\"",
                     table_->name, command.constraint->referenced.name);
    return {};
}

Status TableAlteration::leave_indexes_invalid() {
    if (context_.catalog().children(table_->oid).empty()) return {};
    RelationDescriptor changed = *table_;
    for (IndexDescriptor& index : changed.indexes)
        if (!before_->find_index(index.oid)) index.valid = false;
    return save(changed);
}

Status TableAlteration::sync_with_parent() {
    table_ = context_.catalog().relation(table_->oid);
    const RelationPtr parent = context_.catalog().relation(table_->parents[0]);
    RelationDescriptor changed = *table_;
    const auto is_orphan_of = [](const auto& parts) {
        return [&parts](const auto& part) {
            return part.parent && std::ranges::none_of(parts, [&](const auto& each) {
                       return each.oid == part.parent;
                   });
        };
    };
    for (const IndexDescriptor& index : table_->indexes) {
        if (!is_orphan_of(parent->indexes)(index)) continue;
        TRY(remove_index(changed, index.oid));
        if (index.storage != changed.storage) continue;
        changed.key_columns.clear();
        writes_rows_ = true;
    }
    std::erase_if(changed.constraints, is_orphan_of(parent->constraints));
    std::erase_if(changed.triggers, is_orphan_of(parent->triggers));
    const bool had_key = changed.primary_key();
    TRY(inherit_partition_objects(changed, !before_->partition_bound, context_));
    if (!had_key && changed.primary_key() && can_key_rows(*changed.primary_key()))
        rekey_by_primary_key(changed);
    return save(changed);
}

Status TableAlteration::follow_triggers(const ast::AlterTableCommand& command,
                                        const RelationDescriptor& named) {
    const RelationPtr parent = context_.catalog().relation(table_->parents[0]);
    RelationDescriptor changed = *table_;
    for (TriggerDescriptor& own : changed.triggers) {
        if (own.parent &&
            (command.name == "all" || command.name == "user" || command.name == own.name))
            own.enabled =
                std::ranges::find(parent->triggers, own.parent, &TriggerDescriptor::oid)->enabled;
    }
    // enable_triggers() has required a superuser if the named table has foreign keys to pass on.
    if (command.name == "all" &&
        (std::ranges::count(named.constraints, 'f', &ConstraintDescriptor::kind) > 0 ||
         !references_to_rows(named, context_.catalog()).empty()))
        changed.triggers_disabled = named.triggers_disabled;
    return save(changed);
}

Status TableAlteration::propagate_to_partitions(const RelationDescriptor& table,
                                                RelationLockMode mode, StatementContext& context) {
    if (!table.partition_key) return {};
    for (RelationPtr& partition : TRY(lock_descendants(table.oid, mode, context))) {
        TRY(require_unused(*partition, "ALTER TABLE", context));
        TableAlteration alteration(std::move(partition), context);
        TRY(alteration.sync_with_parent());
        TRY(alteration.rewrite_or_validate_rows());
    }
    for (const RelationPtr& partition : descendants_of(table.oid, context.catalog()))
        for (const IndexDescriptor& index : partition->indexes)
            if (!index.valid) TRY(invalidate_upwards(index.parent, context));
    return {};
}

Result<RelationPtr> lock_new_partition(const ast::AlterTableCommand& command,
                                       StatementContext& context) {
    if (!command.bound)
        return Error(SqlState::kSyntaxError, "ATTACH PARTITION requires FOR VALUES or DEFAULT")
            .at(command.location);
    TRY(require_owner(*TRY(find_relation(command.relation, context)), context));
    return lock_table_or_foreign(command.relation, RelationLockMode::kAccessExclusive, context);
}

Status TableAlteration::attach_partition(
    const RelationPtr& table, const std::function<Result<PartitionBound>()>& validated_bound) {
    constexpr auto kMode = RelationLockMode::kAccessExclusive;
    TRY(require_unused(*table, "ALTER TABLE", context_));
    TRY(lock_descendants(table->oid, kMode, context_));
    TRY(check_attachable(*table, *table_, context_));
    if (table->server) TRY(check_foreign_partition(*table, *table_, table.get()));
    // Block writes to the referenced tables until other transactions can see the new partition's foreign keys.
    for (const ConstraintDescriptor& key : table_->constraints)
        if (key.kind == 'f')
            TRY(lock_with_descendants(key.referenced_table, RelationLockMode::kShareRowExclusive,
                                      context_));
    RelationDescriptor changed = *table;
    changed.parents = {table_->oid};
    changed.partition_bound = TRY(validated_bound());
    if (const RelationPtr holder = TRY(find_row_outside_bound(changed, context_)))
        return error(SqlState::kCheckViolation,
                     "partition constraint of relation \"{}\" is violated by some row",
                     holder->name);
    for (ColumnDescriptor& column : changed.columns) column.is_local = false;
    for (ConstraintDescriptor& check : changed.constraints)
        check.is_local &=
            !check.is_inheritable() || inherited_count(changed, check, context_.catalog()) == 0;
    TableAlteration partition(table, context_);
    TRY(partition.save(changed));
    TRY(partition.sync_with_parent());
    TRY(partition.rewrite_or_validate_rows());
    return propagate_to_partitions(*table, kMode, context_);
}

Status attach_index_partition(const ast::AlterTableStatement& statement,
                              StatementContext& context) {
    std::set<Oid> locked;
    const auto lock = [&](const ast::RelationName& name) -> Status {
        const Catalog::IndexLocation place = TRY(find_index(name, context, true));
        if (!place.index)
            return error(SqlState::kWrongObjectType, "\"{}\" is not an index",
                         TRY(find_relation(name, context))->name);
        TRY(require_owner(place, context));
        if (!locked.insert(place.table->oid).second) return {};
        TRY(context.transaction().lock_relation(place.table->oid,
                                                RelationLockMode::kShareUpdateExclusive));
        return context.refresh_catalog();
    };
    // Repeat until stable: after a lock wait, either name may denote another index.
    for (std::size_t known = 0;; known = locked.size()) {
        TRY(lock(statement.relation));
        TRY(lock(statement.commands[0].relation));
        if (locked.size() == known) break;
    }
    const auto [parent, index] = TRY(find_index(statement.relation, context));
    const auto [table, own] = TRY(find_index(statement.commands[0].relation, context));
    if (own->parent == index->oid) return validate_upwards(index->oid, context);
    TRY(check_index_attachable({table, own}, {parent, index}, context));
    RelationDescriptor changed = *table;
    attach_index(changed.index(own->oid), changed, *index);
    TRY(context.save(changed));
    return validate_upwards(index->oid, context);
}

}  // namespace aerolith
