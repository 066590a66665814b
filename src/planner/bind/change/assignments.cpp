#include "planner/bind/change/assignments.h"

#include "common/stack_depth.h"
#include "planner/bind/change/target.h"
#include "planner/bind/change/target_columns.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/expr/parts.h"
#include "planner/bind/expr/rows.h"
#include "planner/bind/expr/sub_links.h"
#include "planner/bind/expr/table_exprs.h"

namespace aerolith {
namespace {

/// Returns the old value of `column`. The target table is always first in `scope`.
ExprPtr current_value(const ColumnDescriptor& column, const Scope& scope) {
    const auto& columns = scope.tables.front().columns;
    const auto found = std::ranges::find(columns, column.name, &ScopeColumn::unaliased_name);
    ASSERT(found != columns.end());
    return make_column(found->id, found->type);
}

/// Binds one column of SET (a, b) = (SELECT ...).
Result<ExprPtr> bind_query_field(BindContext& context, const ast::MultiAssign& multi,
                                 const ast::SubLink& link, const Scope& scope) {
    std::vector<Type> types;
    Result<ExprPtr> row =
        bind_row_of_query(context, *link.query, static_cast<std::size_t>(multi.count), scope,
                          ExprPlace::kUpdateSource, link.location, types);
    if (!row.ok() && row.error().reason() == ErrorReason::kSubqueryColumnCount) {
        return error(SqlState::kSyntaxError, "number of columns does not match number of values")
            .at(link.location);
    }
    auto position = static_cast<std::size_t>(multi.column) - 1;
    std::vector<ExprPtr> child;
    child.push_back(TRY(std::move(row)));
    FieldRef reference{position};
    if (multi.count > 1 && !is_repeatable(*child[0]->get<SubqueryCall>().plan))
        reference.sharing = position == 0 ? FieldRef::Sharing::kKeeps : FieldRef::Sharing::kReuses;
    return make_expr(ExprKind::kField, types[position], std::move(child), link.location,
                     std::move(reference));
}

/// Binds one column of SET (a, b) = ROW(...). Returns null for DEFAULT.
Result<ExprPtr> bind_assigned_field(BindContext& context, const ast::MultiAssign& multi,
                                    const ast::RowExpr& row, const Scope& scope) {
    const auto wanted = static_cast<std::size_t>(multi.column) - 1;
    std::vector<ExprPtr> fields;
    for (const ast::Expr* field : row.fields) {
        if (ExprPtr star = TRY(bind_row_star(context, *field, scope, ExprPlace::kUpdateSource)))
            std::ranges::move(star->children, std::back_inserter(fields));
        else if (fields.size() == wanted)
            fields.push_back(TRY(bind_assigned_value(context, *field, scope)));
        else
            fields.emplace_back();
    }
    if (std::ssize(fields) != multi.count)
        return Error(SqlState::kSyntaxError, "number of columns does not match number of values")
            .at(row.location);
    return std::move(fields[wanted]);
}

}  // namespace

Result<ExprPtr> bind_assigned_value(BindContext& context, const ast::Expr& source,
                                    const Scope& scope) {
    if (is_default(source)) return ExprPtr();
    const auto* multi = source.try_as<ast::MultiAssign>();
    if (!multi) return bind_expr(context, source, scope, ExprPlace::kUpdateSource);
    if (const auto* row = multi->source->try_as<ast::RowExpr>())
        return bind_assigned_field(context, *multi, *row, scope);
    const auto* link = multi->source->try_as<ast::SubLink>();
    if (link && link->sub_kind == ast::SubLinkKind::kScalar)
        return bind_query_field(context, *multi, *link, scope);
    return Error(
               SqlState::kFeatureNotSupported,
               "source for a multiple-column UPDATE item must be a sub-SELECT or ROW() expression")
        .at(multi->source->location);
}

Status check_assignable(const ColumnDescriptor& column) {
    if (!column.generated && column.identity != 'a') return {};
    return error(SqlState::kGeneratedAlways, "column \"{}\" can only be updated to DEFAULT",
                 column.name)
        .detail(fmt::format("Column \"{}\" is {}.", column.name,
                            column.generated ? "a generated column"
                                             : "an identity column defined as GENERATED ALWAYS"));
}

Result<std::vector<AssignmentTarget>> bind_assignments(BindContext& context,
                                                       ast::List<ast::Assignment> assignments,
                                                       const RelationDescriptor& table,
                                                       const Scope& scope) {
    std::vector<AssignmentTarget> bound;
    std::size_t nested = 0;         // each partial assignment wraps the earlier ones
    std::set<std::int16_t> partly;  // columns of which only elements are written
    /// Returns the result of earlier partial assignments to the column, or else its old value.
    const auto take_current = [&](const ColumnDescriptor& column) {
        const auto before = std::ranges::find(bound, column.number, &AssignmentTarget::number);
        if (before == bound.end()) return current_value(column, scope);
        ExprPtr made = std::move(before->expr);
        bound.erase(before);
        return made;
    };
    for (const ast::Assignment& assignment : assignments) {
        const ColumnDescriptor* column =
            context.symbols.find_column(table, assignment.target.column);
        if (!column)
            return undefined_target_column(table, assignment.target.column,
                                           assignment.target.location);
        const ast::List<ast::IndirectionStep> steps = assignment.target.steps;
        const PartTarget target{column->name, assignment.target.location,
                                steps.empty() ? nullptr : &steps.back()};
        if (!steps.empty()) TRY(type_of_part(context, column->type, steps, target));
        for (const AssignmentTarget& other : bound) {
            if (other.number == column->number &&
                (steps.empty() || !partly.contains(other.number))) {
                return error(SqlState::kSyntaxError, "multiple assignments to same column \"{}\"",
                             column->name);
            }
        }
        ExprPtr value = TRY(bind_assigned_value(context, *assignment.value, scope));
        if (!value && !steps.empty())
            return Error(SqlState::kFeatureNotSupported, "cannot set an array element to DEFAULT")
                .at(assignment.target.location);
        if (!value) {
            bound.push_back({column->number, TRY(bind_default(context, *column))});
            continue;
        }
        if (column->generated || !column->identity ||
            !TRY(applies_replicated_changes(context, table)))
            TRY(check_assignable(*column));
        if (!steps.empty()) {
            // The fields of a volatile subquery must be evaluated in order, but these assignments nest.
            if (value->kind == ExprKind::kField &&
                value->get<FieldRef>().sharing != FieldRef::Sharing::kNone)
                return not_supported(
                    "multiple-column assignment from a volatile subquery to an array element or "
                    "subfield",
                    assignment.target.location);
            if (++nested > kMaxPlanDepth) return stack_depth_exceeded();
            partly.insert(column->number);
            ExprPtr whole = TRY(assign_part(context, take_current(*column), column->type, steps,
                                            std::move(value), target, scope));
            bound.push_back({column->number, std::move(whole)});
            continue;
        }
        bound.push_back(
            {column->number, TRY(assign_to_column(context, std::move(value), *column))});
    }
    return bound;
}

}  // namespace aerolith
