#include "catalog/built_in_classes.h"
#include "catalog/index_methods.h"
#include "catalog/partitions.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/alter_table/table_alteration.h"
#include "ddl/drop/drop_plan.h"
#include "ddl/names.h"
#include "ddl/tables/not_null.h"
#include "ddl/tables/referencing.h"
#include "ddl/tables/table_builder.h"
#include "executor/foreign_keys/foreign_keys.h"
#include "functions/text/text_functions.h"
#include "parser/ast/alter_table.h"
#include "planner/bind/binder.h"

namespace aerolith {
namespace {

Error undefined_constraint(std::string_view name, const RelationDescriptor& table) {
    return error(SqlState::kUndefinedObject, "constraint \"{}\" of relation \"{}\" does not exist",
                 name, table.name);
}

/// Drops the views that group by the key and the rules and routines that name it in ON CONFLICT.
Status drop_readers_of_key(const RelationDescriptor& table, Oid key,
                           const ast::AlterTableCommand& command, StatementContext& context) {
    DropPlan plan(context);
    const std::string what =
        fmt::format("constraint {} on {}", quoted_name(command.name), plan.describe(table));
    plan.add_readers({key}, what);
    TRY(plan.check_dependents(command.behavior == ast::DropBehavior::kCascade, what));
    return plan.is_empty() ? Status() : plan.execute();
}

Error derived_constraint(const ConstraintDescriptor& constraint, const RelationPtr& table,
                         const Catalog& catalog) {
    std::string origin;
    Oid parent = constraint.parent;
    for (const RelationPtr& above : partition_ancestors(table, catalog)) {
        const auto found =
            std::ranges::find(above->constraints, parent, &ConstraintDescriptor::oid);
        if (found == above->constraints.end()) continue;
        origin = fmt::format("constraint \"{}\" of relation \"{}\"", found->name, above->name);
        parent = found->parent;
    }
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "cannot alter constraint \"{}\" on relation \"{}\"", constraint.name, table->name)
        .detail(fmt::format("Constraint \"{}\" is derived from {}.", constraint.name, origin))
        .hint("You may alter the constraint it derives from, instead.");
}

Status check_may_be_key(const IndexDescriptor& index, const RelationDescriptor& table,
                        const Catalog& catalog, int location) {
    auto refuse = [&](std::string message) {
        return Error(SqlState::kWrongObjectType, std::move(message))
            .detail("Cannot create a primary key or unique constraint using such an index.")
            .at(location);
    };
    if (index.constraint != kInvalidOid || !index.valid) {
        return error(SqlState::kObjectNotInPrerequisiteState, "index \"{}\" is {}", index.name,
                     index.valid ? "already associated with a constraint" : "not valid")
            .at(location);
    }
    if (!index.unique) return refuse(fmt::format("\"{}\" is not a unique index", index.name));
    if (std::ranges::count(index.columns, 0, &IndexColumn::number) > 0)
        return refuse(fmt::format("index \"{}\" contains expressions", index.name));
    if (index.predicate) return refuse(fmt::format("\"{}\" is a partial index", index.name));
    for (std::size_t i = 0; i < index.columns.size(); ++i) {
        const auto chosen = operator_class_by_oid(index.columns[i].user_class, catalog);
        if ((chosen && !(chosen->is_default && chosen->method == "btree")) ||
            index.columns[i].descending || index.columns[i].nulls_first ||
            (!index.columns[i].collation.empty() &&
             index.columns[i].collation != table.column(index.columns[i].number).collation))
            return refuse(
                fmt::format("index \"{}\" column number {} does not have default sorting behavior",
                            index.name, i + 1));
    }
    return {};
}

}  // namespace

Status TableAlteration::validate_constraint(const ast::AlterTableCommand& command) {
    RelationDescriptor changed = *table_;
    for (ConstraintDescriptor& constraint : changed.constraints) {
        if (constraint.name != command.name) continue;
        if (constraint.kind != 'f' && constraint.kind != 'c' && constraint.kind != 'n')
            return error(SqlState::kWrongObjectType,
                         "cannot validate constraint \"{}\" of relation \"{}\"", command.name,
                         changed.name)
                .detail("This operation is not supported for this type of constraint.");
        if (constraint.not_enforced)
            return Error(SqlState::kObjectNotInPrerequisiteState,
                         "cannot validate NOT ENFORCED constraint");
        if (constraint.validated) return {};
        constraint.validated = true;
        return save(changed);
    }
    return undefined_constraint(command.name, changed);
}

Status TableAlteration::remove_index(RelationDescriptor& table, Oid oid) {
    const IndexDescriptor* index = table.find_index(oid);
    TRY(context_.store().release_name(ObjectClass::kRelation, table.schema, index->name));
    if (index->storage != table.storage)
        context_.transaction().drop_index_on_commit(index->storage);
    Oid constraint = index->constraint;
    std::erase_if(table.constraints, [&](const ConstraintDescriptor& candidate) {
        return candidate.oid == constraint;
    });
    std::erase_if(table.indexes,
                  [&](const IndexDescriptor& candidate) { return candidate.oid == oid; });
    return {};
}

Status TableAlteration::alter_constraint(const ast::AlterTableCommand& command) {
    RelationDescriptor changed = *table_;
    const auto constraint =
        std::ranges::find(changed.constraints, command.name, &ConstraintDescriptor::name);
    if (constraint == changed.constraints.end()) return undefined_constraint(command.name, changed);
    if (command.constraint->not_valid)
        return Error(SqlState::kFeatureNotSupported,
                     "constraints cannot be altered to be NOT VALID");
    const std::optional<bool> enforced = command.constraint->enforced;
    if (constraint->kind != 'f' && enforced)
        return error(SqlState::kWrongObjectType,
                     "cannot alter enforceability of constraint \"{}\" of relation \"{}\"",
                     command.name, changed.name);
    if (command.constraint->kind == ast::ConstraintKind::kNotNull &&
        (constraint->kind == 'f' || !command.constraint->has_timing)) {
        TRY(set_not_null_inheritance(changed, *constraint, command.constraint->no_inherit,
                                     context_.catalog()));
        return save(changed);
    }
    if (constraint->kind != 'f')
        return error(SqlState::kWrongObjectType,
                     "constraint \"{}\" of relation \"{}\" is not a foreign key constraint",
                     command.name, changed.name);
    if (constraint->parent) return derived_constraint(*constraint, table_, context_.catalog());
    if (enforced == constraint->not_enforced) {
        constraint->not_enforced = !*enforced;
        constraint->validated = *enforced;
    }
    if (!enforced || command.constraint->has_timing) {
        constraint->deferrable = command.constraint->deferrable;
        constraint->deferred = command.constraint->initially_deferred;
    }
    return save(changed);
}

Status TableAlteration::adopt_index(const ast::Constraint& syntax) {
    if (table_->partition_key)
        return Error(
            SqlState::kFeatureNotSupported,
            "ALTER TABLE / ADD CONSTRAINT USING INDEX is not supported on partitioned tables");
    RelationDescriptor changed = *table_;
    const auto index =
        std::ranges::find(changed.indexes, syntax.index_name, &IndexDescriptor::name);
    if (index == changed.indexes.end())
        return undefined_object("index", syntax.index_name).at(syntax.location);
    TRY(check_may_be_key(*index, *table_, context_.catalog(), syntax.location));
    const std::string name(syntax.name.empty() ? syntax.index_name : syntax.name);
    if (name != index->name)
        context_.notice(
            Severity::kNotice,
            "ALTER TABLE / ADD CONSTRAINT USING INDEX will rename index \"{}\" to \"{}\"",
            index->name, name);
    if (syntax.kind == ast::ConstraintKind::kUnique && !syntax.deferrable) {
        if (changed.find_constraint(name)) return duplicate_constraint(name, changed.name);
        TRY(context_.store().release_name(ObjectClass::kRelation, changed.schema, index->name));
        TRY(claim_relation_name(changed.schema, name, index->oid, context_));
        ConstraintDescriptor& constraint = changed.constraints.emplace_back();
        constraint.oid = index->constraint = TRY(context_.new_oid());
        constraint.name = index->name = name;
        constraint.kind = 'u';
        constraint.index = index->oid;
        for (const IndexColumn& column : index->columns)
            constraint.columns.push_back(column.number);
        return save(changed);
    }
    // Primary keys and deferrable constraints use a different index format, so rebuild the index.
    const RelationPtr table = table_;
    std::vector<ast::Identifier> columns, included;
    for (const IndexColumn& column : index->columns)
        columns.push_back({table->column(column.number).name});
    for (std::int16_t number : index->included) included.push_back({table->column(number).name});
    ast::Constraint key = syntax;
    key.name = name;
    key.index_name = {};
    key.columns = columns;
    key.including = included;
    key.nulls_not_distinct = index->nulls_not_distinct;
    TRY(remove_index(changed, index->oid));
    TRY(save(changed));
    return add_constraint({.constraint = &key});
}

void TableAlteration::rekey_by_primary_key(RelationDescriptor& changed) {
    TableBuilder(changed, context_).place_rows();
    writes_rows_ = true;
}

Status TableAlteration::add_constraint(const ast::AlterTableCommand& command) {
    if (!command.constraint->index_name.empty()) return adopt_index(*command.constraint);
    if (const ConstraintDescriptor* known = table_->find_constraint(command.constraint->name);
        known && known->kind == 'c' && !known->is_local &&
        command.constraint->kind == ast::ConstraintKind::kCheck)
        return adopt_check(*command.constraint);
    RelationDescriptor changed = *table_;
    TableBuilder builder(changed, context_);
    if (command.constraint->kind == ast::ConstraintKind::kPrimaryKey)
        for (const ast::Identifier& column : command.constraint->columns)
            TRY(column_of(changed, column.name));
    TRY(builder.add_constraint(*command.constraint));
    if (command.constraint->kind == ast::ConstraintKind::kPrimaryKey &&
        can_key_rows(*changed.primary_key()) && changed.key_columns.empty())
        rekey_by_primary_key(changed);
    return save(changed);
}

Status TableAlteration::drop_constraint(const ast::AlterTableCommand& command) {
    RelationDescriptor changed = *table_;
    const ConstraintDescriptor* constraint = changed.find_constraint(command.name);
    if (!constraint)
        return context_.skip_or_fail(command.missing_ok,
                                     undefined_constraint(command.name, changed));
    if (constraint->kind == 'f' && context_.role_restriction() != kCascadedDrop &&
        context_.internal_queries().has_deferred_events(constraint->referenced_table))
        TRY(require_unused(*context_.catalog().relation(constraint->referenced_table),
                           "ALTER TABLE", context_));
    if (constraint->kind == 'c' || constraint->kind == 'f' || constraint->kind == 'n') {
        std::erase_if(changed.constraints, [&](const ConstraintDescriptor& candidate) {
            return candidate.name == command.name;
        });
        return save(changed);
    }
    const IndexDescriptor* index = table_->find_index(constraint->index);
    TRY(drop_references_through(
        *index, *table_, fmt::format("constraint {} on table {}", command.name, table_->name),
        command.behavior == ast::DropBehavior::kCascade, context_));
    changed.constraints = context_.catalog().relation(table_->oid)->constraints;
    const bool keys_rows = index->storage == changed.storage;
    const Oid key = index->constraint;
    TRY(remove_index(changed, index->oid));
    if (keys_rows) {
        changed.key_columns.clear();
        writes_rows_ = true;
    }
    TRY(save(changed));
    TRY(drop_readers_of_key(*table_, key, command, context_));
    table_ = context_.catalog().relation(table_->oid);  // It may have lost a rule.
    return {};
}

}  // namespace aerolith
