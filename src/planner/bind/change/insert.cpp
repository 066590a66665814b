#include "planner/bind/change/insert.h"

#include "common/stack_depth.h"
#include "planner/bind/change/assignments.h"
#include "planner/bind/change/inheritance_binder.h"
#include "planner/bind/change/partition_identity.h"
#include "planner/bind/change/returning.h"
#include "planner/bind/change/target.h"
#include "planner/bind/change/target_columns.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/expr/parts.h"
#include "planner/bind/expr/rows.h"
#include "planner/bind/expr/table_exprs.h"
#include "planner/bind/query/project_sets.h"
#include "planner/bind/query/query.h"
#include "planner/bind/rule_binder.h"
#include "planner/bind/views/view_change.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

/// Coerces `value` to the target at position `at` of the column list, which may be an array element or subfield.
Result<ExprPtr> assign_to_target(BindContext& context, ExprPtr value,
                                 const ColumnDescriptor& target,
                                 ast::List<ast::AssignmentTarget> named, std::size_t at) {
    if (named.empty() || named[at].steps.empty())
        return assign_to_column(context, std::move(value), target);
    return convert_part(context, std::move(value), target.type,
                        {target.name, named[at].location, &named[at].steps.back()});
}

Error generated_given(const ColumnDescriptor& column) {
    return error(SqlState::kGeneratedAlways, "cannot insert a non-DEFAULT value into column \"{}\"",
                 column.name)
        .detail(fmt::format("Column \"{}\" is a generated column.", column.name));
}

Error identity_given(const ColumnDescriptor& column) {
    return error(SqlState::kGeneratedAlways, "cannot insert a non-DEFAULT value into column \"{}\"",
                 column.name)
        .detail(fmt::format("Column \"{}\" is an identity column defined as GENERATED ALWAYS.",
                            column.name))
        .hint("Use OVERRIDING SYSTEM VALUE to override.");
}

Status check_width(std::size_t width, int location, std::size_t columns,
                   ast::List<ast::AssignmentTarget> named) {
    if (width > columns) {
        return error(SqlState::kSyntaxError, "INSERT has more expressions than target columns")
            .at(location);
    }
    if (width < columns && !named.empty()) {
        return error(SqlState::kSyntaxError, "INSERT has more target columns than expressions")
            .at(named[width].location);
    }
    return {};
}

/// Returns whether the row must be evaluated together with the defaults, in the order of the table's columns. A call of
/// currval() then sees the value of an earlier serial column, as in PostgreSQL.
bool depends_on_call_order(const std::vector<ExprPtr>& row) {
    bool shares_state = false, has_subquery = false;
    for (const ExprPtr& value : row)
        walk(*value, [&](const Expr& node) {
            shares_state |= node.kind == ExprKind::kFunction && node.call().function->spec->in_turn;
            has_subquery |= node.kind == ExprKind::kSubquery;
        });
    return shares_state && !has_subquery;
}

/// Returns the plan that produces the rows to insert. Appends to `values` an expression over those rows for each target
/// column that gets a value.
Result<LogicalPtr> insert_source(BindContext& context, const ast::InsertStatement& statement,
                                 const RelationDescriptor& table,
                                 const std::vector<std::int16_t>& columns,
                                 std::vector<ExprPtr>& values) {
    const ast::SelectStatement& source = *statement.source;
    std::vector<ColumnDescriptor> targets =
        TRY(insert_targets(context, table, columns, statement.columns));
    if (!is_plain_values(source)) {
        SelectOutput output =
            TRY(bind_select(context, source, context.rules->outer_scope(), false));
        int location =
            output.columns.size() > columns.size() && source.targets.size() > columns.size()
                ? source.targets[columns.size()].location
                : -1;
        TRY(check_width(output.columns.size(), location, columns.size(), statement.columns));
        for (std::size_t i = 0; i < output.columns.size(); ++i) {
            const OutputColumn& column = output.columns[i];
            const ColumnDescriptor& target = targets[i];
            ExprPtr value =
                make_column(column.id, column.type,
                            i < source.targets.size() ? source.targets[i].location : -1);
            if (column.type.oid == type_oid::kUnknown) {
                // Coerce an untyped literal of the select list in place to the target's type.
                LogicalOp* top = output.plan.get();
                while (top->kind != LogicalKind::kProject && !top->children.empty())
                    top = top->children.front().get();
                if (top->kind != LogicalKind::kProject)
                    return not_supported("an untyped literal in this INSERT ... SELECT",
                                         value->location);
                for (ProjectItem& item : top->as<LogicalProject>().items) {
                    if (item.column.id != column.id) continue;
                    item.expr = TRY(assign_to_column(context, std::move(item.expr), target));
                    item.column.type = item.expr->type;
                    value->type = item.expr->type;
                }
            }
            values.push_back(
                TRY(assign_to_target(context, std::move(value), target, statement.columns, i)));
        }
        return std::move(output.plan);
    }
    auto rows = std::make_unique<LogicalValues>();

    const Scope empty(context.rules->outer_scope());
    // A single row is a select list, whose functions may return sets.
    const ExprPlace place =
        source.values.size() == 1 ? ExprPlace::kInsertValues : ExprPlace::kValues;
    const SetCalls calls = context.set_calls;
    const InsertedColumns to{std::move(targets), statement.columns, statement.overriding};
    for (ast::ExprList row : source.values) {
        rows->rows.push_back(TRY(bind_inserted_row(context, row, to, empty, place)));
        if (rows->rows.back().size() != rows->rows.front().size())
            return error(SqlState::kSyntaxError, "VALUES lists must all be the same length")
                .at(row[0]->location);
    }
    if (rows->rows.size() == 1 && !context.set_calls.any_since(calls) &&
        table.kind == RelationKind::kTable && table.rules.empty() &&
        !context.rules->outer_scope() && depends_on_call_order(rows->rows.front())) {
        values = std::move(rows->rows.front());
        return std::make_unique<LogicalEmpty>();
    }
    for (std::size_t i = 0; i < rows->rows.front().size(); ++i) {
        const ColumnDescriptor& column = to.targets[i];
        rows->columns.push_back(context.new_output(column.name, column.type));
        values.push_back(make_column(rows->columns.back().id, column.type));
    }
    if (context.set_calls.any_since(calls)) return plan_set_row(context, *rows);
    return rows;
}

/// Returns the columns for which a single row of VALUES has DEFAULT.
std::set<std::int16_t> defaulted_columns(const ast::InsertStatement& statement,
                                         const std::vector<std::int16_t>& columns) {
    std::set<std::int16_t> defaulted;
    if (!statement.source || statement.source->values.size() != 1) return defaulted;
    const ast::ExprList row = statement.source->values[0];
    // With row.* among the values, the positions differ from those of the columns.
    for (std::size_t i = 0; i < row.size() && row.size() == columns.size(); ++i)
        if (is_default(*row[i])) defaulted.insert(columns[i]);
    return defaulted;
}

Status bind_on_conflict(BindContext& context, const ast::OnConflict& syntax,
                        const std::string& schema, LogicalInsert& insert) {
    const RelationDescriptor& table = *insert.table;
    insert.conflict.action =
        syntax.do_update ? ConflictClause::Action::kUpdate : ConflictClause::Action::kNothing;
    if (!syntax.do_update) return {};
    insert.conflict.excluded = row_columns(context, table);
    for (const ScanColumn& column : insert.conflict.excluded)
        context.uses.remember_source(column.id, table.oid, column.number);
    Scope both;
    add_row_to_scope(context, insert.row, table.oid, insert.alias, true, both).schema = schema;
    add_row_to_scope(context, insert.conflict.excluded, table.oid, "excluded", true, both);
    insert.conflict.assignments = TRY(bind_assignments(context, syntax.assignments, table, both));

    if (syntax.where) {
        insert.conflict.where =
            TRY(bind_boolean(context, *syntax.where, both, ExprPlace::kWhere, "WHERE"));
    }
    return {};
}

}  // namespace

Result<std::vector<std::int16_t>> insert_columns(BindContext& context,
                                                 const RelationDescriptor& table,
                                                 ast::List<ast::AssignmentTarget> columns) {
    std::vector<std::int16_t> numbers;
    if (columns.empty()) {
        for (const ColumnDescriptor& column : table.columns) {
            if (!column.dropped) numbers.push_back(column.number);
        }
        return numbers;
    }
    for (const ast::AssignmentTarget& target : columns) {
        const ColumnDescriptor* column = context.symbols.find_column(table, target.column);
        if (!column) return undefined_target_column(table, target.column, target.location);
        const auto before = std::ranges::find(numbers, column->number);
        // A column may be repeated if each occurrence assigns an element or subfield.
        const bool may_repeat =
            before != numbers.end() && !target.steps.empty() &&
            !columns[static_cast<std::size_t>(before - numbers.begin())].steps.empty();
        if (before != numbers.end() && !may_repeat) {
            return error(SqlState::kDuplicateColumn, "column \"{}\" specified more than once",
                         target.column)
                .at(target.location);
        }
        numbers.push_back(column->number);
    }
    return numbers;
}

Result<std::vector<ColumnDescriptor>> insert_targets(BindContext& context,
                                                     const RelationDescriptor& table,
                                                     const std::vector<std::int16_t>& numbers,
                                                     ast::List<ast::AssignmentTarget> named) {
    std::vector<ColumnDescriptor> targets;
    for (std::size_t i = 0; i < numbers.size(); ++i) {
        targets.push_back(table.column(numbers[i]));
        if (named.empty() || named[i].steps.empty()) continue;
        const PartTarget part{targets.back().name, named[i].location, &named[i].steps.back()};
        targets.back().type = TRY(type_of_part(context, targets.back().type, named[i].steps, part));
    }
    return targets;
}

Result<std::vector<ExprPtr>> bind_inserted_row(BindContext& context, ast::ExprList written,
                                               const InsertedColumns& to, const Scope& scope,
                                               ExprPlace place) {
    // Parallel vectors: the syntax for each column, and its bound value if it came from expanding row.*.
    std::vector<const ast::Expr*> row;
    std::vector<ExprPtr> fields;
    for (const ast::Expr* expr : written) {
        if (ExprPtr star = TRY(bind_row_star(context, *expr, scope, place)))
            std::ranges::move(star->children, std::back_inserter(fields));
        else
            fields.emplace_back();
        row.resize(fields.size(), expr);
    }
    const std::size_t columns = to.targets.size();
    TRY(check_width(row.size(), row.size() > columns ? row[columns]->location : -1, columns,
                    to.named));
    std::vector<ExprPtr> values;
    for (std::size_t i = 0; i < row.size(); ++i) {
        const ColumnDescriptor& column = to.targets[i];
        if (is_default(*row[i]) && !to.named.empty() && !to.named[i].steps.empty())
            return error(SqlState::kFeatureNotSupported, "cannot set {} to DEFAULT",
                         to.named[i].steps[0].kind == ast::IndirectionStep::Kind::kField
                             ? "a subfield"
                             : "an array element")
                .at(row[i]->location);
        if (is_default(*row[i])) {
            values.push_back(TRY(bind_default(context, column)));
            continue;
        }
        if (column.identity == 'a' && to.overriding == ast::Overriding::kNone)
            return identity_given(column);
        if (column.generated) return generated_given(column);
        if (column.identity && to.overriding == ast::Overriding::kUser) {
            values.push_back(TRY(bind_default(context, column)));
            continue;
        }
        if (!fields[i]) fields[i] = TRY(bind_expr(context, *row[i], scope, place));
        values.push_back(TRY(assign_to_target(context, std::move(fields[i]), column, to.named, i)));
    }
    return values;
}

Result<ExprPtr> insert_part(BindContext& context, ExprPtr whole, const ColumnDescriptor& column,
                            const ast::AssignmentTarget& part, ExprPtr value,
                            std::span<const std::int16_t> later) {
    if (later.size() > kMaxPlanDepth)
        return stack_depth_exceeded();  // each part wraps the earlier ones
    const PartTarget target{column.name, part.location, &part.steps.back()};
    const Type base = base_type(column.type);
    if (!whole) whole = make_constant(Value::null(base));
    const bool is_last = std::ranges::count(later, column.number) == 0;
    return assign_part(context, std::move(whole), is_last ? column.type : base, part.steps,
                       std::move(value), target, Scope());
}

bool is_plain_values(const ast::SelectStatement& source) {
    return !source.values.empty() && source.order_by.empty() && !source.limit && !source.offset &&
           !source.with;
}

Result<BoundStatement> bind_insert(BindContext& context, const ast::InsertStatement& statement) {
    auto insert = std::make_unique<LogicalInsert>();
    insert->table = TRY(find_target(context, statement.relation, TriggerDescriptor::kInsert));
    const RelationPtr with_defaults =
        with_ancestor_identities(insert->table, context.environment.catalog);
    const RelationDescriptor& table = *with_defaults;
    insert->alias = statement.alias.empty() ? statement.relation.name : statement.alias;
    std::vector<std::int16_t> columns = TRY(insert_columns(context, table, statement.columns));
    context.uses.access(table.oid).needed |= privilege::kInsert;

    std::vector<ExprPtr> given;
    LogicalPtr source = std::make_unique<LogicalEmpty>();
    if (statement.source) source = TRY(insert_source(context, statement, table, columns, given));
    insert->given.assign(columns.begin(), columns.begin() + std::ssize(given));
    for (const ColumnDescriptor& column : table.columns) {
        if (column.dropped) continue;
        ExprPtr value;
        for (std::size_t i = 0; i < given.size(); ++i) {
            if (columns[i] != column.number) continue;
            if (!statement.columns.empty() && !statement.columns[i].steps.empty()) {
                value = TRY(insert_part(context, std::move(value), column, statement.columns[i],
                                        std::move(given[i]), std::span(columns).subspan(i + 1)));
                continue;
            }
            // Rows of VALUES have their defaults already.
            const bool from_values = is_plain_values(*statement.source);
            if (from_values || !column.identity || statement.overriding != ast::Overriding::kUser)
                value = std::move(given[i]);
            if (column.generated && !from_values) return generated_given(column);
            if (column.identity == 'a' && statement.overriding == ast::Overriding::kNone &&
                !from_values) {
                return identity_given(column);
            }
        }
        if (!value) value = TRY(bind_default(context, column));
        insert->values.push_back({column.number, std::move(value)});
    }
    insert->row = row_columns(context, table);
    insert->children.push_back(context.rules->for_outer_rows(std::move(source)));
    BoundStatement bound;
    Scope scope;
    add_row_to_scope(context, insert->row, table.oid, insert->alias, true, scope);
    scope.tables.back().source = table.oid;
    scope.tables.back().is_view = table.kind == RelationKind::kView;
    if (table.kind != RelationKind::kView) scope.tables.back().system = &insert->system;
    if (statement.alias.empty()) scope.tables.back().schema = context.symbols.schema_name(table);
    for (const ScanColumn& column : insert->row)
        context.uses.remember_source(column.id, table.oid, column.number);
    if (statement.on_conflict)
        TRY(bind_on_conflict(context, *statement.on_conflict, scope.tables.back().schema, *insert));
    TRY(bind_returning(context, statement.returning, *insert, scope, bound));
    ViewChange views(context, *insert, nullptr, statement.on_conflict);
    if (table.kind == RelationKind::kView)
        views.set_defaulted(defaulted_columns(statement, columns));
    TRY(views.rewrite());
    if (!context.rules->is_replaced()) TRY(InheritanceBinder(context).route_rows(*insert));
    bound.plan = std::move(insert);
    return bound;
}

}  // namespace aerolith
