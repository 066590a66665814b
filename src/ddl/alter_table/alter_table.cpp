#include "parser/ast/alter_table.h"
#include "catalog/property_graph.h"
#include "catalog/system_columns.h"
#include "ddl/access/authorize.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/alter_table/action_targets.h"
#include "ddl/alter_table/online_alter_table.h"
#include "ddl/alter_table/table_alteration.h"
#include "ddl/handlers.h"
#include "ddl/names.h"
#include "ddl/objects/objects.h"
#include "ddl/tables/not_null.h"
#include "ddl/tables/parents.h"
#include "ddl/tables/partition_bound.h"
#include "ddl/tables/partition_parts.h"
#include "ddl/tables/storage_clauses.h"
#include "ddl/tables/stored_type.h"
#include "ddl/tables/table_builder.h"
#include "ddl/tables/typed_table.h"
#include "ddl/tables/view_options.h"
#include "types/large_value.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

std::vector<const ast::AlterTableCommand*> in_order(const ast::AlterTableStatement& statement) {
    std::vector<const ast::AlterTableCommand*> commands;
    for (const ast::AlterTableCommand& command : statement.commands) commands.push_back(&command);
    std::ranges::stable_sort(commands, {}, [](const auto* command) { return pass_of(*command); });
    return commands;
}

/// Returns the strongest lock mode that any subcommand needs.
RelationLockMode strongest_lock(const ast::AlterTableStatement& statement) {
    RelationLockMode mode = RelationLockMode::kAccessShare;
    for (const ast::AlterTableCommand& command : statement.commands)
        mode = std::max(mode, lock_of(command));
    return mode;
}

bool switches_triggers(const ast::AlterTableCommand& command) {
    return command.kind == ast::AlterTableKind::kEnableTrigger ||
           command.kind == ast::AlterTableKind::kDisableTrigger;
}

bool recurses_to_partitions(const ast::AlterTableCommand& command) {
    return recurses_to_children(command) || switches_triggers(command) ||
           command.kind == ast::AlterTableKind::kAddConstraint ||
           command.kind == ast::AlterTableKind::kAlterConstraint;
}

}  // namespace

bool changes_shards(const ast::AlterTableCommand& command) {
    return command.kind == ast::AlterTableKind::kSplitAt ||
           command.kind == ast::AlterTableKind::kSplitInto ||
           command.kind == ast::AlterTableKind::kMergeInto;
}

Status TableAlteration::apply(const ast::AlterTableStatement& statement) {
    is_only_ = statement.only;
    std::vector<TableAlteration> descendants;
    const bool is_partitioned = table_->partition_key.has_value();
    if (std::ranges::any_of(statement.commands,
                            is_partitioned ? recurses_to_partitions : recurses_to_children)) {
        for (RelationPtr& table :
             TRY(lock_descendants(table_->oid, strongest_lock(statement), context_))) {
            // The parent's owner may enable or disable the triggers that partitions inherit.
            if (!std::ranges::all_of(statement.commands, switches_triggers))
                TRY(require_owner(*table, context_));
            TRY(require_unused(*table, "ALTER TABLE", context_));
            descendants.emplace_back(std::move(table), context_);
        }
    }
    const auto finish_all_types = [&]() -> Status {
        TRY(finish_types());
        for (TableAlteration& descendant : descendants) TRY(descendant.finish_types());
        return {};
    };
    for (const ast::AlterTableCommand* command : in_order(statement)) {
        if (pass_of(*command) > AlterPass::kAlterType) TRY(finish_all_types());
        if (changes_shards(*command)) TRY(rewrite_or_validate_rows());
        TRY(check_inherited(*command, statement.only));
        TRY(check_partitioning(*command, statement.only));
        std::vector<RelationPtr> family{table_};
        for (const TableAlteration& descendant : descendants) family.push_back(descendant.table_);
        TRY(apply(*command));
        if (is_partitioned && statement.only) TRY(leave_indexes_invalid());
        for (TableAlteration& descendant : descendants) {
            if (recurses_to_children(*command))
                TRY(descendant.follow(*command, *table_, statement.only));
            if (!is_partitioned) continue;
            TRY(descendant.sync_with_parent());
            if (switches_triggers(*command) && !statement.only)
                TRY(descendant.follow_triggers(*command, *table_));
        }
        if (descendants.empty()) continue;
        report_merges(family, context_);
        table_ = context_.catalog().relation(table_->oid);
    }
    TRY(finish_all_types());
    TRY(rewrite_or_validate_rows());
    for (TableAlteration& descendant : descendants) {
        descendant.table_ = context_.catalog().relation(descendant.table_->oid);
        TRY(descendant.rewrite_or_validate_rows());
    }
    return {};
}

Status TableAlteration::define(const ast::AlterTableStatement& statement) {
    if (!table_->parents.empty() || !context_.catalog().children(table_->oid).empty())
        return error(SqlState::kSerializationFailure,
                     "table \"{}\" gained a parent or child table while its rows were being copied",
                     table_->name);
    is_only_ = statement.only;
    for (const ast::AlterTableCommand* command : in_order(statement)) {
        if (pass_of(*command) > AlterPass::kAlterType) TRY(finish_types());
        TRY(apply(*command));
    }
    return finish_types();
}

/// Fails if a column stores values of the table's row type: stored values keep the layout they were written with.
Status TableAlteration::check_row_type_unused() const {
    if (table_->row_type == kInvalidOid) return {};
    const std::string column = column_storing(table_->row_type, context_.catalog());
    if (column.empty()) return {};
    return error(SqlState::kFeatureNotSupported,
                 "cannot alter table \"{}\" because column \"{}\" uses its row type", table_->name,
                 column);
}

Status TableAlteration::reshape_row_type(const RelationDescriptor& had) {
    if (had.row_type == kInvalidOid) return {};
    const bool adds_values = table_->columns.size() > had.columns.size() &&
                             (writes_rows_ || table_->columns.back().missing_value);
    if (adds_values || !column_blocking_reshape(had.row_type, context_.catalog()).empty())
        return check_row_type_unused();
    return reshape_stored_values(had.row_type, had.columns, table_->columns, context_);
}

Status TableAlteration::apply(const ast::AlterTableCommand& command) {
    using Kind = ast::AlterTableKind;
    if (context_.role_restriction() != kCascadedDrop) TRY(check_keeps_table_type(*table_, command));
    if (command.kind == Kind::kAlterColumnType) TRY(check_row_type_unused());
    using Handler = Status (TableAlteration::*)(const ast::AlterTableCommand&);
    static constexpr std::pair<Kind, Handler> kHandlers[] = {
        {Kind::kAlterColumnType, &TableAlteration::alter_type},
        {Kind::kSetDefault, &TableAlteration::change_default},
        {Kind::kDropDefault, &TableAlteration::change_default},
        {Kind::kDropNotNull, &TableAlteration::drop_not_null},
        {Kind::kSetNotNull, &TableAlteration::change_column},
        {Kind::kSetStorage, &TableAlteration::change_column},
        {Kind::kSetCompression, &TableAlteration::change_column},
        {Kind::kAddIdentity, &TableAlteration::change_column},
        {Kind::kSetIdentity, &TableAlteration::change_column},
        {Kind::kDropIdentity, &TableAlteration::change_column},
        {Kind::kAddConstraint, &TableAlteration::add_constraint},
        {Kind::kAlterConstraint, &TableAlteration::alter_constraint},
        {Kind::kDropExpression, &TableAlteration::drop_expression},
        {Kind::kSetExpression, &TableAlteration::set_expression},
        {Kind::kDropConstraint, &TableAlteration::drop_constraint},
        {Kind::kValidateConstraint, &TableAlteration::validate_constraint},
        {Kind::kChangeOwner, &TableAlteration::change_owner},
        {Kind::kInherit, &TableAlteration::add_parent},
        {Kind::kNoInherit, &TableAlteration::drop_parent},
        {Kind::kDetachPartition, &TableAlteration::detach_partition},
        {Kind::kClusterOn, &TableAlteration::set_clustered},
        {Kind::kSetWithoutCluster, &TableAlteration::set_clustered},
        {Kind::kSplitAt, &TableAlteration::split_at},
        {Kind::kSplitInto, &TableAlteration::split_into},
        {Kind::kMergeInto, &TableAlteration::merge_into},
        {Kind::kSetStatistics, &TableAlteration::set_statistics},
        {Kind::kSetColumnOptions, &TableAlteration::set_column_options},
        {Kind::kResetColumnOptions, &TableAlteration::set_column_options},
        {Kind::kEnableTrigger, &TableAlteration::enable_triggers},
        {Kind::kDisableTrigger, &TableAlteration::enable_triggers},
        {Kind::kEnableRule, &TableAlteration::enable_rule},
        {Kind::kDisableRule, &TableAlteration::enable_rule},
        {Kind::kEnableRowSecurity, &TableAlteration::set_row_security},
        {Kind::kDisableRowSecurity, &TableAlteration::set_row_security},
        {Kind::kForceRowSecurity, &TableAlteration::set_row_security},
        {Kind::kNoForceRowSecurity, &TableAlteration::set_row_security},
        {Kind::kReplicaIdentity, &TableAlteration::set_replica_identity},
        {Kind::kOf, &TableAlteration::set_table_type},
        {Kind::kNotOf, &TableAlteration::set_table_type},
        {Kind::kForeignOptions, &TableAlteration::set_foreign_options},
        {Kind::kSetTablespace, &TableAlteration::set_tablespace},
        {Kind::kSetLogged, &TableAlteration::set_logged},
        {Kind::kSetUnlogged, &TableAlteration::set_logged},
        {Kind::kSetAccessMethod, &TableAlteration::set_access_method},
    };
    for (const auto& [kind, handler] : kHandlers)
        if (kind == command.kind) return (this->*handler)(command);
    switch (command.kind) {
        case ast::AlterTableKind::kAddColumn:
        case ast::AlterTableKind::kDropColumn: {
            const RelationPtr had = table_;
            TRY(command.kind == Kind::kAddColumn ? add_column(command) : drop_column(command));
            return reshape_row_type(*had);
        }
        case ast::AlterTableKind::kAttachPartition: {
            const RelationPtr partition = TRY(lock_new_partition(command, context_));
            return attach_partition(partition, [&] {
                return validate_partition_bound(*command.bound, partition->name, *table_, context_);
            });
        }
        case ast::AlterTableKind::kSetOptions:
        case ast::AlterTableKind::kResetOptions: {
            if (table_->kind != RelationKind::kView) return set_options(command);
            RelationDescriptor view = *table_;
            TRY(change_view_options(view, command.options, command.kind == Kind::kResetOptions,
                                    context_));
            return save(view);
        }
        case ast::AlterTableKind::kSetWithoutOids:  // no table has OIDs
            return {};
        default:
            return not_supported("this form of ALTER TABLE", command.location);
    }
}

Status TableAlteration::save(RelationDescriptor changed) {
    TRY(complete_not_null(changed, context_));
    TRY(check_partitioned(changed, context_.catalog()));
    TRY(context_.save(changed));
    table_ = context_.catalog().relation(changed.oid);
    return {};
}

Result<ColumnDescriptor*> TableAlteration::column_of(RelationDescriptor& table,
                                                     std::string_view name) {
    for (ColumnDescriptor& column : table.columns) {
        if (!column.dropped && column.name == name) return &column;
    }
    if (find_system_column(name))
        return error(SqlState::kFeatureNotSupported, "cannot alter system column \"{}\"", name);
    return undefined_column(name, table.name);
}

void TableAlteration::mark_dropped(RelationDescriptor& table, std::int16_t number) {
    ColumnDescriptor& column = table.columns[static_cast<std::size_t>(number) - 1];
    column.dropped = true;
    column.storage = may_be_large(column.type) ? 'x' : 'p';  // see may_have_references()
    column.type = storage_type(column.type);  // rows still hold values; the type may be dropped
    column.not_null = false;
    column.generated = 0;
    column.default_value.reset();
    column.identity = 0;
    column.missing_value.reset();
    column.name = fmt::format("........pg.dropped.{}........", number);
}

Status TableAlteration::change_owner(const ast::AlterTableCommand& command) {
    Oid owner = TRY(role_of(*command.owner, context_))->oid;
    if (owner == table_->owner) return {};
    if (const RelationPtr table =
            table_->sequence ? context_.catalog().relation(table_->sequence->owner_table) : nullptr)
        return error(SqlState::kFeatureNotSupported, "cannot change owner of sequence \"{}\"",
                     table_->name)
            .detail(fmt::format("Sequence \"{}\" is linked to table \"{}\".", table_->name,
                                table->name));
    TRY(new_owner(*command.owner, context_));
    TRY(require_new_owner_can_create(owner, table_->schema, context_));
    std::vector<RelationPtr> owned{table_};
    for (const auto& [oid, relation] : context_.catalog().relations()) {
        if (relation->sequence && relation->sequence->owner_table == table_->oid)
            owned.push_back(relation);
    }
    for (const RelationPtr& relation : owned) {
        RelationDescriptor changed = *relation;
        changed.owner = owner;
        aerolith::change_owner(changed.acl, relation->owner, owner);
        for (ColumnDescriptor& column : changed.columns)
            aerolith::change_owner(column.acl, relation->owner, owner);
        for (SystemColumnAcl& column : changed.system_column_acls) {
            std::optional<Acl> acl = std::move(column.acl);
            aerolith::change_owner(acl, relation->owner, owner);
            column.acl = std::move(*acl);
        }
        TRY(context_.store().put(changed));
    }
    TRY(context_.catalog_changed());
    table_ = context_.catalog().relation(table_->oid);
    return {};
}

namespace {

Status alter_relation(const ast::AlterTableStatement& statement, RelationPtr relation,
                      StatementContext& context) {
    const auto check = [&]() -> Status {
        TRY(require_owner(*relation, context));
        if (statement.object_type == ast::ObjectType::kPropertyGraph)
            TRY(require_property_graph(*relation));
        return check_alter_target(statement, relation->kind, relation->partition_key.has_value());
    };
    TRY(check());  // before a lock request can block others
    TRY(require_unused(*relation, "ALTER TABLE", context));
    if (may_alter_online(statement, *relation, context) &&
        column_storing(relation->row_type, context.catalog()).empty() &&
        TRY(OnlineAlterTable(statement, context).run()))
        return {};
    for (Oid locked = kInvalidOid; locked != relation->oid;) {
        locked = relation->oid;
        TRY(context.lock_latest(locked, relation->kind == RelationKind::kView
                                            ? RelationLockMode::kAccessExclusive
                                            : strongest_lock(statement)));
        relation = TRY(find_relation(statement.relation, context));
        TRY(check());
    }
    return TableAlteration(relation, context).apply(statement);
}

Status alter_relation_or_index(const ast::AlterTableStatement& statement,
                               StatementContext& context) {
    const Catalog::IndexLocation place = TRY(find_index(statement.relation, context, true));
    if (!place.index || statement.object_type != ast::ObjectType::kIndex)
        if (RelationPtr relation =
                TRY(find_relation(statement.relation, context, statement.if_exists || place.index)))
            return alter_relation(statement, std::move(relation), context);
    if (!place.index) {
        skip_notice("relation", statement.relation.name, context);
        return {};
    }
    TRY(require_owner(place, context));
    TRY(check_alter_target(statement, RelationKind::kIndex,
                           place.table->partition_key.has_value()));
    return statement.commands[0].kind == ast::AlterTableKind::kAttachPartition
               ? attach_index_partition(statement, context)
               : set_index_options(statement, context);
}

}  // namespace

Result<std::string> execute_alter_table(const ast::AlterTableStatement& statement,
                                        StatementContext& context) {
    TRY(statement.all_in_tablespace.empty() ? alter_relation_or_index(statement, context)
                                            : move_all_in_tablespace(statement, context));
    return alter_tag(statement.object_type);
}

}  // namespace aerolith
