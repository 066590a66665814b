// ALTER TABLE support for table inheritance.
#include "catalog/inheritance.h"
#include "ddl/access/mask_invariants.h"
#include "ddl/alter_table/table_alteration.h"
#include "ddl/tables/not_null.h"
#include "ddl/tables/parents.h"
#include "ddl/tables/stored_expressions.h"
#include "ddl/tables/table_builder.h"
#include "ddl/tables/virtual_column_rules.h"
#include "planner/bind/change/partition_identity.h"

namespace aerolith {
namespace {

using Change = ast::AlterTableKind;

/// Returns true if the command is applied unchanged to each descendant.
bool is_repeated(Change kind) {
    using enum ast::AlterTableKind;
    return std::ranges::count(
        std::array{kAlterColumnType, kSetDefault, kDropDefault, kSetExpression, kDropExpression,
                   kSetStatistics, kSetStorage},
        kind);
}

/// A child keeps a column or constraint that ALTER TABLE ONLY drops, even after its other parents drop it too.
RelationDescriptor with_local_definition(RelationDescriptor child,
                                         const ast::AlterTableCommand& drop) {
    if (drop.kind == Change::kDropColumn)
        for (ColumnDescriptor& column : child.columns) column.is_local |= column.name == drop.name;
    else
        for (ConstraintDescriptor& check : child.constraints)
            check.is_local |=
                drop.kind == Change::kDropConstraint
                    ? check.name == drop.name
                    : check.kind == 'n' && child.column(check.columns[0]).name == drop.name;
    return child;
}

/// A child that keeps a column which its parent has dropped also keeps the column's NOT NULL constraint.
RelationDescriptor with_own_not_null(RelationDescriptor child, std::string_view column,
                                     const Catalog& catalog) {
    for (ConstraintDescriptor& each : child.constraints)
        each.is_local |= each.kind == 'n' && child.column(each.columns[0]).name == column &&
                         inherited_count(child, each, catalog) == 0;
    return child;
}

Error not_with_inheritance(std::string message) {
    return Error(SqlState::kInvalidTableDefinition, std::move(message));
}

/// With ONLY, the columns of a new primary key must already be NOT NULL in the children.
Status check_children_not_null(const ast::Constraint& key, const RelationDescriptor& table,
                               const Catalog& catalog) {
    std::vector<std::string_view> names;
    for (const ast::Identifier& column : key.columns) names.push_back(column.name);
    for (const IndexDescriptor& index : table.indexes)
        for (const IndexColumn& part : index.columns)
            if (index.name == key.index_name && part.number > 0)
                names.push_back(table.column(part.number).name);
    for (const Oid oid : catalog.children(table.oid)) {
        const RelationPtr child = catalog.relation(oid);
        for (const std::string_view name : names) {
            const ColumnDescriptor* column = child->find_column(name);
            if (!column) continue;
            const ConstraintDescriptor* own = child->not_null_constraint(column->number);
            if (!own)
                return not_with_inheritance(fmt::format(
                    "column \"{}\" of table \"{}\" is not marked NOT NULL", name, child->name));
            TRY(check_fits_primary_key(*own, *child));
        }
    }
    return {};
}

}  // namespace

bool recurses_to_children(const ast::AlterTableCommand& command) {
    using enum ast::AlterTableKind;
    if (command.kind == kAlterConstraint)
        return command.constraint->kind == ast::ConstraintKind::kNotNull;
    if (command.kind == kAddConstraint)
        return command.constraint->kind == ast::ConstraintKind::kCheck ||
               command.constraint->kind == ast::ConstraintKind::kNotNull ||
               command.constraint->kind == ast::ConstraintKind::kPrimaryKey;
    return is_repeated(command.kind) ||
           std::ranges::count(std::array{kAddColumn, kDropColumn, kDropConstraint,
                                         kValidateConstraint, kSetNotNull, kDropNotNull},
                              command.kind);
}

Status TableAlteration::check_inherited(const ast::AlterTableCommand& command, bool only) const {
    const Catalog& catalog = context_.catalog();
    const bool has_children = !catalog.children(table_->oid).empty();
    const bool leaves_children = only && has_children;
    const ColumnDescriptor* column = table_->find_column(command.name);
    const bool is_inherited = column && inherited_count(*table_, *column, catalog) > 0;
    const bool names_column =
        command.kind == Change::kSetNotNull || command.kind == Change::kDropNotNull;
    const ConstraintDescriptor* constraint = !names_column ? table_->find_constraint(command.name)
                                             : column ? table_->not_null_constraint(column->number)
                                                      : nullptr;
    switch (command.kind) {
        case Change::kAddColumn:
            if (has_children && !table_->partition_key &&
                std::ranges::count(command.definition->constraints, ast::ConstraintKind::kIdentity,
                                   &ast::Constraint::kind))
                return not_with_inheritance(
                    "cannot recursively add identity column to table that has child tables");
            if (!leaves_children) break;
            return not_with_inheritance("column must be added to child tables too");
        case Change::kDropColumn:
            if (!is_inherited) break;
            return not_with_inheritance(
                fmt::format("cannot drop inherited column \"{}\"", command.name));
        case Change::kDropExpression:
            if (leaves_children)
                return Error(SqlState::kFeatureNotSupported,
                             "ALTER TABLE / DROP EXPRESSION must be applied to child tables too");
            if (!is_inherited) break;
            return not_with_inheritance("cannot drop generation expression from inherited column");
        case Change::kAlterColumnType:
            if (is_inherited)
                return not_with_inheritance(
                    fmt::format("cannot alter inherited column \"{}\"", command.name));
            if (!column) break;
            if (leaves_children)
                return not_with_inheritance(fmt::format(
                    "type of inherited column \"{}\" must be changed in child tables too",
                    command.name));
            break;
        case Change::kAddConstraint:
            if (!leaves_children || !recurses_to_children(command) ||
                command.constraint->no_inherit)
                break;
            if (command.constraint->kind == ast::ConstraintKind::kPrimaryKey)
                return check_children_not_null(*command.constraint, *table_, catalog);
            return not_with_inheritance("constraint must be added to child tables too");
        case Change::kSetNotNull:
            if (!leaves_children || !table_->partition_key || !column || constraint) break;
            return not_with_inheritance("constraint must be added to child tables too")
                .hint("Do not specify the ONLY keyword.");
        case Change::kValidateConstraint:
            if (!leaves_children || !constraint || !constraint->is_inheritable() ||
                constraint->validated)
                break;
            return not_with_inheritance("constraint must be validated on child tables too");
        case Change::kDropNotNull:
            if (table_->partition_bound && constraint &&
                inherited_count(*table_, *constraint, catalog) > 0)
                return not_with_inheritance(
                    fmt::format("column \"{}\" is marked NOT NULL in parent table", column->name));
            [[fallthrough]];
        case Change::kDropConstraint:
            if (!constraint || inherited_count(*table_, *constraint, catalog) == 0) break;
            return not_with_inheritance(
                fmt::format("cannot drop inherited constraint \"{}\" of relation \"{}\"",
                            constraint->name, table_->name));
        default:
            break;
    }
    return {};
}

Status TableAlteration::follow(const ast::AlterTableCommand& command,
                               const RelationDescriptor& root, bool only) {
    table_ = context_.catalog().relation(table_->oid);
    if (command.kind == Change::kDropColumn || command.kind == Change::kAlterColumnType)
        TRY(check_partitioning(command, false));
    if (is_repeated(command.kind)) {
        if (only) return {};
        TRY(apply(command));
        return command.kind == Change::kAlterColumnType ? follow_columns(command) : Status();
    }
    if (command.kind == Change::kAlterConstraint && command.constraint->no_inherit)
        return resolve_orphans(true, command.behavior);
    if (command.kind == Change::kDropColumn || command.kind == Change::kDropConstraint ||
        command.kind == Change::kDropNotNull) {
        if (only && !table_->partition_bound && std::ranges::count(table_->parents, root.oid) > 0)
            TRY(save(with_local_definition(*table_, command)));
        if (command.kind == Change::kDropColumn)
            TRY(save(with_own_not_null(*table_, command.name, context_.catalog())));
        return resolve_orphans(only, command.behavior);
    }
    if (command.kind == Change::kValidateConstraint) {
        const ConstraintDescriptor* constraint = root.find_constraint(command.name);
        if (!constraint || !constraint->is_inheritable()) return {};
        if (constraint->kind == 'c') return apply(command);
    }
    TRY(follow_columns(command));
    RelationDescriptor changed = *table_;
    TRY(inherit_constraints(changed, context_));
    return save(changed);
}

Status TableAlteration::follow_columns(const ast::AlterTableCommand& command) {
    for (Oid oid : std::vector(table_->parents)) {
        const RelationPtr parent = context_.catalog().relation(oid);
        for (const ColumnDescriptor& column : parent->columns) {
            if (column.dropped) continue;
            if (const ColumnDescriptor* own = table_->find_column(column.name)) {
                if (own->type != column.type && command.kind == Change::kAlterColumnType)
                    return not_with_inheritance(
                        fmt::format("cannot alter inherited column \"{}\" of relation \"{}\"",
                                    column.name, table_->name));
                if (own->type != column.type) return child_type_mismatch(*table_, column);
                if (own->collation != column.collation && command.kind == Change::kAddColumn)
                    return error(SqlState::kCollationMismatch,
                                 "child table \"{}\" has different collation for column \"{}\"",
                                 table_->name, own->name)
                        .detail(collation_conflict(*own, column, context_.catalog()));
                if (command.kind == Change::kAddColumn) TRY(check_same_generation(*own, column));
                continue;
            }
            const RelationPtr had = table_;
            RelationDescriptor changed = *table_;
            ColumnDescriptor* added =
                TRY(TableBuilder(changed, context_)
                        .place_column(TRY(inherited_column(column, context_))));
            added->default_value = renumbered(added->default_value, *parent, changed);
            // A partition stores no identity of its own, but its rows draw from that of an ancestor.
            const RelationPtr filled = with_ancestor_identities(
                std::make_shared<const RelationDescriptor>(changed), context_.catalog());
            const auto own_default =
                std::exchange(added->default_value, filled->columns.back().default_value);
            TRY(fill_new_column(changed));
            changed.columns.back().default_value = own_default;
            TRY(save(changed));
            TRY(reshape_row_type(*had));
        }
    }
    return {};
}

Status TableAlteration::resolve_orphans(bool keeps, ast::DropBehavior behavior) {
    const auto is_orphan = [&](const auto& part) {
        return !part.is_local && inherited_count(*table_, part, context_.catalog()) == 0;
    };
    RelationDescriptor changed = *table_;
    std::vector<std::string> columns;
    for (ColumnDescriptor& column : changed.columns) {
        if (column.dropped || !is_orphan(column)) continue;
        column.is_local = true;
        if (!keeps) columns.push_back(column.name);
    }
    if (!keeps) std::erase_if(changed.constraints, is_orphan);
    for (ConstraintDescriptor& check : changed.constraints) check.is_local |= is_orphan(check);
    TRY(save(changed));
    for (const std::string& name : columns) {
        if (!table_->find_column(name)) continue;  // a generated column, already dropped
        TRY(apply(ast::AlterTableCommand{
            .kind = Change::kDropColumn, .name = name, .behavior = behavior}));
    }
    return {};
}

Status TableAlteration::adopt_check(const ast::Constraint& syntax) {
    RelationDescriptor changed = *table_;
    const auto inherited =
        std::ranges::find(changed.constraints, syntax.name, &ConstraintDescriptor::name);
    RelationDescriptor written = *table_;
    written.constraints.clear();
    TRY(TableBuilder(written, context_).add_constraint(syntax));
    ConstraintDescriptor& own = written.constraints.front();
    own.validated |= inherited->validated;
    TRY(check_constraint_mergeable(own, changed, *inherited, changed, context_));
    context_.notice(Severity::kNotice, "merging constraint \"{}\" with inherited definition",
                    own.name);
    inherited->is_local = true;
    inherited->validated = own.validated;
    inherited->not_enforced = own.not_enforced;
    return save(changed);
}

Status TableAlteration::add_parent(const ast::AlterTableCommand& command) {
    const RelationPtr parent = TRY(lock_parent(command.relation, *table_, context_));
    const std::vector<RelationPtr> below =
        TRY(lock_descendants(table_->oid, RelationLockMode::kAccessShare, context_));
    if (parent->oid == table_->oid ||
        std::ranges::count(below, parent->oid, [](const RelationPtr& table) { return table->oid; }))
        return circular_inheritance(*parent, *table_);
    TRY(check_inheritance_compatible(*table_, *parent, context_));
    RelationDescriptor changed = *table_;
    changed.parents.push_back(parent->oid);
    return save(changed);
}

Status TableAlteration::drop_parent(const ast::AlterTableCommand& command) {
    const RelationPtr parent =
        TRY(lock_other_table(command.relation, RelationLockMode::kAccessShare, context_, true));
    RelationDescriptor changed = *table_;
    if (std::erase(changed.parents, parent->oid) == 0)
        return error(SqlState::kUndefinedTable,
                     "relation \"{}\" is not a parent of relation \"{}\"", parent->name,
                     changed.name);
    TRY(keep_inherited_masks(changed, context_));
    TRY(save(changed));
    return resolve_orphans(true, ast::DropBehavior::kRestrict);
}

}  // namespace aerolith
