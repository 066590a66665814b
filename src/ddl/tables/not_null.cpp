#include "ddl/tables/not_null.h"

#include "catalog/inheritance.h"
#include "ddl/names.h"
#include "ddl/tables/table_builder.h"

namespace aerolith {
namespace {

constexpr std::string_view kMakeInheritableHint =
    "You might need to make the existing constraint inheritable using ALTER TABLE ... ALTER "
    "CONSTRAINT ... INHERIT.";
constexpr std::string_view kValidateNotNullHint =
    "You might need to validate it using ALTER TABLE ... VALIDATE CONSTRAINT.";

bool is_being_created(const RelationDescriptor& table, StatementContext& context) {
    return !context.catalog().relation(table.oid);
}

/// Returns whether the column is defined by the running statement.
bool is_being_defined(const RelationDescriptor& table, std::int16_t column,
                      StatementContext& context) {
    const RelationPtr stored = context.catalog().relation(table.oid);
    return !stored || column >= stored->next_column;
}

ConstraintDescriptor* not_null_of(RelationDescriptor& table, std::int16_t column) {
    const ConstraintDescriptor* found = table.not_null_constraint(column);
    return found ? &table.constraints.begin()[found - table.constraints.data()] : nullptr;
}

Result<ConstraintDescriptor*> append_not_null(RelationDescriptor& table, std::int16_t column,
                                              StatementContext& context) {
    ConstraintDescriptor& added = table.constraints.emplace_back();
    added.oid = TRY(context.new_oid());
    added.kind = 'n';
    added.columns = {column};
    return &added;
}

Error no_inherit_conflict(const RelationDescriptor& table, std::int16_t column) {
    return error(SqlState::kSyntaxError,
                 "conflicting NO INHERIT declaration for not-null constraint on column \"{}\"",
                 table.column(column).name);
}

Error no_inherit_change(SqlState state, const ConstraintDescriptor& existing,
                        const RelationDescriptor& table) {
    return error(state,
                 "cannot change NO INHERIT status of NOT NULL constraint \"{}\" on relation \"{}\"",
                 existing.name, table.name);
}

Status check_not_null_mergeable(const ConstraintDescriptor& existing, const ast::Constraint& syntax,
                                const RelationDescriptor& table, StatementContext& context) {
    constexpr SqlState kState = SqlState::kObjectNotInPrerequisiteState;
    const std::int16_t column = existing.columns[0];
    const bool renames =
        !syntax.name.empty() && !existing.name.empty() && syntax.name != existing.name;
    if (is_being_defined(table, column, context)) {
        if (existing.no_inherit != syntax.no_inherit) return no_inherit_conflict(table, column);
        if (!renames) return {};
        return error(SqlState::kSyntaxError,
                     "conflicting not-null constraint names \"{}\" and \"{}\"", existing.name,
                     syntax.name);
    }
    if (existing.no_inherit != syntax.no_inherit)
        return no_inherit_change(kState, existing, table).hint(std::string(kMakeInheritableHint));
    if (!existing.validated && !syntax.not_valid)
        return error(kState, "incompatible NOT VALID constraint \"{}\" on relation \"{}\"",
                     existing.name, table.name)
            .hint(std::string(kValidateNotNullHint));
    if (!renames) return {};
    return error(kState,
                 "cannot create not-null constraint \"{}\" on column \"{}\" of table \"{}\"",
                 syntax.name, table.column(column).name, table.name)
        .detail(fmt::format("A not-null constraint named \"{}\" already exists for this column.",
                            existing.name));
}

Status check_may_be_nullable(const ColumnDescriptor& column, const RelationDescriptor& table) {
    const auto includes = [&](const IndexDescriptor* index) {
        return index && std::ranges::count(index->columns, column.number, &IndexColumn::number) > 0;
    };
    if (includes(table.primary_key()))
        return error(SqlState::kInvalidTableDefinition, "column \"{}\" is in a primary key",
                     column.name);
    if (includes(table.find_index(table.identity_index)))
        return error(SqlState::kInvalidTableDefinition,
                     "column \"{}\" is in index used as replica identity", column.name);
    if (!column.identity) return {};
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "column \"{}\" of relation \"{}\" is an identity column", column.name, table.name);
}

}  // namespace

Status add_not_null(RelationDescriptor& table, std::int16_t column, const ast::Constraint& syntax,
                    StatementContext& context) {
    ConstraintDescriptor* own = not_null_of(table, column);
    if (own) {
        TRY(check_not_null_mergeable(*own, syntax, table, context));
        own->is_local = true;
    } else {
        own = TRY(append_not_null(table, column, context));
        own->no_inherit = syntax.no_inherit;
        own->validated = !syntax.not_valid || is_being_created(table, context);
    }
    if (syntax.name.empty() || own->name == syntax.name) return {};
    if (table.find_constraint(syntax.name)) return duplicate_constraint(syntax.name, table.name);
    own->name = syntax.name;
    return {};
}

Status require_not_null(RelationDescriptor& table, std::int16_t column, StatementContext& context) {
    const ConstraintDescriptor* own = table.not_null_constraint(column);
    if (!own) own = TRY(append_not_null(table, column, context));
    if ((!own->validated || own->no_inherit) && is_being_defined(table, column, context))
        return no_inherit_conflict(table, column);
    return check_fits_primary_key(*own, table);
}

Status check_fits_primary_key(const ConstraintDescriptor& own, const RelationDescriptor& table) {
    if (own.validated && !own.no_inherit) return {};
    const std::string& name = table.column(own.columns[0]).name;
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "cannot create primary key on column \"{}\"", name)
        .detail(fmt::format("The constraint \"{}\" on column \"{}\" of table \"{}\", marked {}, is "
                            "incompatible with a primary key.",
                            own.name, name, table.name,
                            own.no_inherit ? "NO INHERIT" : "NOT VALID"))
        .hint(std::string(own.no_inherit ? kMakeInheritableHint : kValidateNotNullHint));
}

Status set_not_null(RelationDescriptor& table, std::int16_t column, bool only,
                    StatementContext& context) {
    ConstraintDescriptor* own = not_null_of(table, column);
    if (!own) {
        TRY(append_not_null(table, column, context))->no_inherit =
            only && !context.catalog().children(table.oid).empty();
        return {};
    }
    if (own->no_inherit && !only)
        return no_inherit_change(SqlState::kFeatureNotSupported, *own, table);
    own->is_local = own->validated = true;
    return {};
}

Status set_not_null_inheritance(const RelationDescriptor& table, ConstraintDescriptor& constraint,
                                bool no_inherit, const Catalog& catalog) {
    if (constraint.kind != 'n')
        return error(SqlState::kWrongObjectType,
                     "constraint \"{}\" of relation \"{}\" is not a not-null constraint",
                     constraint.name, table.name);
    if (no_inherit && inherited_count(table, constraint, catalog) > 0)
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot alter inherited constraint \"{}\" on relation \"{}\"", constraint.name,
                     table.name);
    constraint.no_inherit = no_inherit;
    return {};
}

Status inherit_not_null(RelationDescriptor& table, const ConstraintDescriptor& inherited,
                        const RelationDescriptor& parent, StatementContext& context) {
    const ColumnDescriptor& column = *table.find_column(parent.column(inherited.columns[0]).name);
    ConstraintDescriptor* own = not_null_of(table, column.number);
    if (!own) {
        const bool is_taken = table.find_constraint(inherited.name);
        own = TRY(append_not_null(table, column.number, context));
        if (!is_taken) own->name = inherited.name;
        own->is_local = false;
        own->validated = is_being_created(table, context);
    }
    own->validated |= inherited.validated;
    if (!own->no_inherit) return {};
    if (!is_being_created(table, context))
        return no_inherit_change(SqlState::kObjectNotInPrerequisiteState, *own, table)
            .hint(std::string(kMakeInheritableHint));
    return error(SqlState::kDatatypeMismatch,
                 "cannot define not-null constraint with NO INHERIT on column \"{}\"", column.name)
        .detail("The column has an inherited not-null constraint.");
}

Status check_has_not_null(const RelationDescriptor& child, const ConstraintDescriptor& inherited,
                          const RelationDescriptor& parent) {
    const ConstraintDescriptor* own = find_counterpart(inherited, parent, child);
    if (!own)
        return error(SqlState::kDatatypeMismatch,
                     "column \"{}\" in child table \"{}\" must be marked NOT NULL",
                     parent.column(inherited.columns[0]).name, child.name);
    if (!own->no_inherit && (own->validated || !inherited.validated)) return {};
    return error(SqlState::kInvalidObjectDefinition,
                 "constraint \"{}\" conflicts with {} constraint on child table \"{}\"", own->name,
                 own->no_inherit ? "non-inherited" : "NOT VALID", child.name);
}

Status complete_not_null(RelationDescriptor& table, StatementContext& context) {
    std::set<std::int16_t> valid;
    std::vector<std::string> taken;
    for (ConstraintDescriptor& each : table.constraints) {
        if (each.kind != 'n') continue;
        if (each.no_inherit && table.partition_key)
            return Error(SqlState::kFeatureNotSupported,
                         "not-null constraints on partitioned tables cannot be NO INHERIT");
        if (each.validated) valid.insert(each.columns[0]);
        if (!each.name.empty()) continue;
        if (taken.empty()) taken = TableBuilder(table, context).taken_constraint_names();
        each.name = choose_name(table.name, table.column(each.columns[0]).name, "not_null",
                                kInvalidOid, context, taken);
        taken.push_back(each.name);
    }
    for (ColumnDescriptor& column : table.columns) {
        const bool is_valid = valid.contains(column.number);
        if (column.not_null && !is_valid) TRY(check_may_be_nullable(column, table));
        column.not_null = is_valid;
    }
    return {};
}

}  // namespace aerolith
