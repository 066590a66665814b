#include "planner/bind/query/order_limit.h"

#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/column_hints.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/query/select_level.h"
#include "planner/bind/query/sort_items.h"

namespace aerolith {

Result<std::size_t> ordinal_of(const ast::Expr& expr, std::size_t count, std::string_view clause) {
    const auto* constant = expr.try_as<ast::Constant>();
    if (!constant) return std::size_t{0};
    if (constant->type != ast::Constant::Type::kInteger) {
        return error(SqlState::kSyntaxError, "non-integer constant in {}", clause)
            .at(expr.location);
    }
    if (constant->integer < 1 || static_cast<std::size_t>(constant->integer) > count) {
        return error(SqlState::kInvalidColumnReference, "{} position {} is not in select list",
                     clause, constant->integer)
            .at(expr.location);
    }
    return static_cast<std::size_t>(constant->integer);
}

Result<ExprPtr> bind_order_item(BindContext& context, const ast::Expr& syntax, SelectLevel& level,
                                ExprPlace place, std::string_view clause) {
    auto reference = [&](const ProjectItem& item) {
        return make_column(item.column.id, item.column.type, syntax.location);
    };
    std::size_t ordinal = TRY(ordinal_of(syntax, level.visible_targets, clause));
    if (ordinal) return reference(level.targets[ordinal - 1]);
    if (const auto* ref = syntax.try_as<ast::ColumnRef>();
        ref && ref->parts.size() == 1 && !ref->star) {
        const ProjectItem* match = nullptr;
        for (std::size_t i = 0; i < level.visible_targets; ++i) {
            const ProjectItem& item = level.targets[i];
            if (item.column.name != ref->parts[0]) continue;
            if (match && !same_expr(*match->expr, *item.expr)) {
                return error(SqlState::kAmbiguousColumn, "{} \"{}\" is ambiguous", clause,
                             ref->parts[0])
                    .at(syntax.location);
            }
            if (!match) match = &item;
        }
        if (match) return reference(*match);
    }
    ExprPtr expr =
        TRY(context.coercer.resolve_unknown(TRY(bind_expr(context, syntax, level.scope, place))));
    for (const ProjectItem& item : level.targets) {
        if (same_expr(*item.expr, *expr)) return reference(item);
    }
    level.targets.push_back({context.new_output("?column?", expr->type), std::move(expr)});
    return reference(level.targets.back());
}

Result<std::vector<SortKey>> bind_order_by(BindContext& context, ast::List<ast::SortItem> items,
                                           SelectLevel& level) {
    std::vector<SortKey> keys;
    for (const ast::SortItem& item : items) {
        ExprPtr expr =
            TRY(bind_order_item(context, *item.expr, level, ExprPlace::kOrderBy, "ORDER BY"));
        keys.push_back(TRY(make_sort_key(context, item, std::move(expr))));
        for (const ProjectItem& target : level.targets) {
            if (!is_operator_order(*keys.back().expr) ||
                target.column.id != sorted_value(keys.back()).column())
                continue;
            for (const ProjectItem& group : level.groups)
                if (same_expr(*group.expr, *target.expr))
                    TRY(require_type_equality(context, keys.back(), "GROUP BY"));
        }
    }
    return keys;
}

void plan_sort(std::vector<SortKey> keys, LogicalPtr& plan) {
    if (keys.empty()) return;
    auto sort = std::make_unique<LogicalSort>();
    sort->keys = std::move(keys);
    put_on_top(std::move(sort), plan);
}

std::vector<SortKey> keys_of_ties(const ast::SelectStatement& select,
                                  const std::vector<SortKey>& order) {
    return select.with_ties ? clone_all(order) : std::vector<SortKey>();
}

Status apply_limit(BindContext& context, const ast::SelectStatement& select, LogicalPtr& plan,
                   std::vector<SortKey> ties, const Scope& scope) {
    if (!select.limit && !select.offset) return {};
    auto limit = std::make_unique<LogicalLimit>();
    auto bind_count = [&](const ast::Expr* syntax, std::string_view construct,
                          ExprPlace place) -> Result<ExprPtr> {
        if (!syntax) return ExprPtr{};
        ExprPtr count = TRY(bind_expr(context, *syntax, scope, place));
        std::set<ColumnId> read = columns_read_by(*count);
        if (std::ranges::any_of(read, [&](ColumnId id) { return scope.owns(id); })) {
            return error(SqlState::kInvalidColumnReference,
                         "argument of {} must not contain variables", construct)
                .at(syntax->location);
        }
        if (select.with_ties && place == ExprPlace::kLimit && count->is_null_constant())
            return Error(SqlState::kInvalidRowCountInLimitClause,
                         "row count cannot be null in FETCH FIRST ... WITH TIES clause");
        count = TRY(context.coercer.coerce_clause(std::move(count), type_oid::kInt8, construct));
        return count->is_null_constant() ? ExprPtr{} : std::move(count);
    };
    limit->limit = TRY(bind_count(select.limit, "LIMIT", ExprPlace::kLimit));
    limit->offset = TRY(bind_count(select.offset, "OFFSET", ExprPlace::kOffset));
    if (QueryRecord* record = context.recorder.current()) {
        if (limit->limit) record->limit = limit->limit->clone();
        if (limit->offset) record->offset = limit->offset->clone();
    }
    limit->with_ties = select.with_ties;
    if (select.with_ties) {
        if (ties.empty())
            return error(SqlState::kSyntaxError,
                         "WITH TIES cannot be specified without ORDER BY clause");
        limit->ties = std::move(ties);
    }
    put_on_top(std::move(limit), plan);
    return {};
}

Status apply_order_and_limit(BindContext& context, const ast::SelectStatement& select,
                             SelectOutput& output, const Scope* outer) {
    std::vector<SortKey> keys;
    for (const ast::SortItem& item : select.order_by) {
        std::size_t ordinal = TRY(ordinal_of(*item.expr, output.columns.size(), "ORDER BY"));
        if (const auto* ref = item.expr->try_as<ast::ColumnRef>();
            ref && ref->parts.size() == 1 && !ref->star) {
            for (std::size_t i = 0; i < output.columns.size() && !ordinal; ++i) {
                if (output.columns[i].name == ref->parts[0]) ordinal = i + 1;
            }
            if (!ordinal) return no_such_result_column(select, ref->parts[0], item.expr->location);
        }
        if (!ordinal) {
            return error(SqlState::kFeatureNotSupported,
                         "invalid UNION/INTERSECT/EXCEPT ORDER BY clause")
                .detail("Only result column names can be used, not expressions or functions.")
                .hint(
                    "Add the expression/function to every SELECT, or move the UNION into a FROM "
                    "clause.")
                .at(item.expr->location);
        }
        const OutputColumn& column = output.columns[ordinal - 1];
        ExprPtr expr = make_column(column.id, column.type, item.expr->location);
        keys.push_back(TRY(make_sort_key(context, item, std::move(expr))));
    }
    std::vector<SortKey> ties = keys_of_ties(select, keys);
    if (QueryRecord* record = context.recorder.current()) {
        for (const SortKey& key : keys) record->order.push_back(key.clone());
    }
    plan_sort(std::move(keys), output.plan);
    return apply_limit(context, select, output.plan, std::move(ties), Scope(outer));
}

}  // namespace aerolith
