#include "planner/bind/from/joins.h"

#include "common/stop_point.h"
#include "functions/text/text_functions.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/from/from.h"
#include "planner/bind/resolve.h"
#include "planner/logical/comparisons.h"
#include "planner/logical/make.h"

namespace aerolith {
namespace {

/// The positions of the two sides of a join in Scope::visible.
struct JoinSides {
    std::size_t left_begin, right_begin, end;
};

std::size_t find_visible(const Scope& scope, std::size_t begin, std::size_t end,
                         std::string_view name, std::size_t& count) {
    stop_point();
    std::size_t found = end;
    count = 0;
    for (std::size_t i = begin; i < end; ++i) {
        if (scope.visible[i].name != name) continue;
        found = i;
        ++count;
    }
    return found;
}

/// Returns a visible column of a join as a column of the join's alias.
ScopeColumn aliased_column(BindContext& context, const Scope::Visible& column) {
    const bool is_plain = column.expr->kind == ExprKind::kColumn;
    return {.name = column.name,
            .id = is_plain ? column.expr->column() : context.new_column(),
            .type = column.expr->type,
            .in_star = column.in_star,
            .value = is_plain ? nullptr : column.expr->clone()};
}

/// Adds the table for USING (...) AS alias, which contains only the merged columns.
Status add_using_alias(BindContext& context, const ast::JoinRef& ref,
                       const std::vector<Scope::Visible>& merged, Scope& scope) {
    ScopeTable entry;
    entry.alias = ref.using_alias;
    entry.is_join_alias = true;
    for (const Scope::Visible& column : merged)
        entry.columns.push_back(aliased_column(context, column));
    std::size_t visible = scope.visible.size();
    TRY(add_table(std::move(entry), {}, scope));
    scope.visible.resize(visible);
    return {};
}

/// Returns the value of a merged USING column in the join's output.
Result<ExprPtr> merged_value(BindContext& context, JoinKind kind, ExprPtr left, ExprPtr right,
                             std::string_view name) {
    const Expr* both[] = {left.get(), right.get()};
    Oid type = TRY(context.coercer.common_type(both, "JOIN/USING"));
    const Type merged{type, left->type == right->type ? left->type.typmod : -1};
    if (kind != JoinKind::kFull) {
        // An inner join takes the side that needs no cast.
        const bool takes_right =
            kind == JoinKind::kRight ||
            (kind == JoinKind::kInner && left->type != merged && right->type == merged);
        ExprPtr side = std::move(takes_right ? right : left);
        if (side->type == merged) return side;
        side = TRY(context.coercer.coerce_to_common(std::move(side), type, "JOIN/USING"));
        if (side->type != merged)
            side = make_expr(ExprKind::kRelabel, merged, expr_list(std::move(side)));
        return context.recorder.verbatim(std::move(side), quoted_name(name));
    }
    std::vector<ExprPtr> pair;
    pair.push_back(TRY(context.coercer.coerce_to_common(std::move(left), type, "JOIN/USING")));
    pair.push_back(TRY(context.coercer.coerce_to_common(std::move(right), type, "JOIN/USING")));
    return context.recorder.verbatim(make_expr(ExprKind::kCoalesce, merged, std::move(pair)),
                                     quoted_name(name));
}

/// Implements USING and NATURAL: compares each pair of columns, and makes it visible as one column ahead of the others.
Status merge_columns(BindContext& context, const ast::JoinRef& ref, JoinSides sides,
                     LogicalJoin& join, Scope& scope) {
    std::vector<ast::Identifier> names(ref.using_columns.begin(), ref.using_columns.end());
    if (ref.natural) {
        for (std::size_t i = sides.left_begin; i < sides.right_begin; ++i) {
            std::size_t count = 0;
            find_visible(scope, sides.right_begin, sides.end, scope.visible[i].name, count);
            if (count > 0 && !scope.visible[i].name.empty())
                names.push_back({scope.visible[i].name, ref.location});
        }
    }
    if (names.empty()) return {};
    std::vector<Scope::Visible> merged;
    std::set<std::size_t> hidden;
    for (const ast::Identifier& name : names) {
        std::size_t left_count = 0, right_count = 0;
        std::size_t l =
            find_visible(scope, sides.left_begin, sides.right_begin, name.name, left_count);
        std::size_t r = find_visible(scope, sides.right_begin, sides.end, name.name, right_count);
        for (auto [count, side] :
             {std::pair(left_count, "left"), std::pair(right_count, "right")}) {
            if (count == 0) {
                return error(SqlState::kUndefinedColumn,
                             "column \"{}\" specified in USING clause does not exist in {} table",
                             name.name, side)
                    .at(name.location);
            }
            if (count > 1) {
                return error(SqlState::kAmbiguousColumn,
                             "common column name \"{}\" appears more than once in {} table",
                             name.name, side)
                    .at(name.location);
            }
        }
        ExprPtr a = scope.visible[l].expr->clone(), b = scope.visible[r].expr->clone();
        context.note_columns(*a);
        context.note_columns(*b);
        const bool is_nearest = ref.join >= ast::JoinKind::kAsof && &name == &names.back();
        join.conditions.push_back(TRY(make_operator(is_nearest ? ">=" : "=", a->clone(), b->clone(),
                                                    context.coercer, name.location)));
        if (QueryRecord* record = context.recorder.current()) {
            TableRecord::Merged& pair = record->tables[&ref].merged.emplace_back();
            pair.name = name.name;
            pair.is_computed = join.join == JoinKind::kFull || a->type != b->type;
            collect_columns(*a, pair.columns);
            collect_columns(*b, pair.columns);
        }
        ExprPtr value = TRY(merged_value(context, is_nearest ? JoinKind::kLeft : join.join,
                                         std::move(a), std::move(b), name.name));
        merged.push_back({std::string(name.name), std::move(value)});
        hidden.insert(l);
        hidden.insert(r);
    }
    if (!ref.using_alias.empty()) TRY(add_using_alias(context, ref, merged, scope));
    for (std::size_t i = sides.left_begin; i < sides.end; ++i) {
        if (!hidden.contains(i)) merged.push_back(std::move(scope.visible[i]));
    }
    scope.visible.resize(sides.left_begin);
    for (Scope::Visible& column : merged) scope.visible.push_back(std::move(column));
    return {};
}

/// Binds the ON condition, which sees only the two sides of its join.
Result<ExprPtr> bind_on(BindContext& context, const ast::JoinRef& ref, std::size_t left_tables,
                        std::size_t left_begin, const Scope& scope) {
    Scope sides(scope.parent);
    sides.beside = &scope;
    sides.tables.assign(scope.tables.begin() + static_cast<std::ptrdiff_t>(left_tables),
                        scope.tables.end());
    for (std::size_t i = left_begin; i < scope.visible.size(); ++i)
        sides.visible.push_back(scope.visible[i].clone());
    ExprPtr condition = TRY(bind_boolean(context, *ref.on, sides, ExprPlace::kJoinOn, "JOIN/ON"));
    if (QueryRecord* record = context.recorder.current())
        record->tables[&ref].on = condition->clone();
    return condition;
}

/// Returns the alias of the first of `tables` that the right side of the join references.
std::string lateral_source(const LogicalJoin& join, std::span<const ScopeTable> tables) {
    for (ColumnId id : free_columns(join.child(1)))
        for (const ScopeTable& table : tables)
            if (table.visible && table.owns(id)) return table.alias;
    return tables.front().alias;
}

/// Adds the alias of a join, which hides all tables inside the join.
Status add_join_alias(BindContext& context, const ast::JoinRef& ref, std::size_t left_tables,
                      std::size_t left_begin, Scope& scope) {
    ScopeTable entry;
    entry.alias = ref.alias.name;
    entry.is_join_alias = true;
    std::size_t position = 0;  // among the columns that a list of aliases covers
    for (std::size_t i = left_begin; i < scope.visible.size(); ++i) {
        if (scope.visible[i].is_dropped) {
            entry.dropped.insert(position++);
            continue;
        }
        position += !scope.visible[i].name.empty();
        entry.columns.push_back(aliased_column(context, scope.visible[i]));
        // A tree bound for deparsing must refer to the column through the join's alias.
        if (context.recorder.is_on()) entry.columns.back().value = nullptr;
    }
    for (std::size_t i = left_tables; i < scope.tables.size(); ++i) scope.tables[i].visible = false;
    scope.visible.resize(left_begin);
    TRY(add_table(std::move(entry), ref.alias, scope));
    context.recorder.record_table(ref, scope);
    return {};
}

/// Returns a comparison of an ASOF join with the right side's operand first and both operands of one type, or null if
/// `condition` does not compare the two sides.
Result<ExprPtr> asof_comparison(BindContext& context, const Expr& condition,
                                const std::set<ColumnId>& right) {
    using Kind = OperatorSpec::Kind;
    constexpr std::pair<Kind, std::string_view> kNames[] = {{Kind::kEqual, "="},
                                                            {Kind::kLess, "<"},
                                                            {Kind::kLessEqual, "<="},
                                                            {Kind::kGreater, ">"},
                                                            {Kind::kGreaterEqual, ">="}};
    const OperatorSpec* op = called_operator(condition);
    if (!op || op->oid >= kFirstUserOid || condition.children.size() != 2) return ExprPtr();
    const std::size_t side = reads_any_of(*condition.children[1], right);
    const Expr* operands[] = {condition.children[side].get(), condition.children[1 - side].get()};
    const auto* name = std::ranges::find(kNames, side ? mirrored(op->kind) : op->kind,
                                         [](const auto& each) { return each.first; });
    if (name == std::end(kNames) || !reads_only(*operands[0], right) ||
        reads_any_of(*operands[1], right) || reads_no_columns(*operands[1]))
        return ExprPtr();
    const Oid type = TRY(context.coercer.common_type(operands, "ASOF JOIN"));
    return make_operator(
        name->second,
        TRY(context.coercer.coerce_to_common(operands[0]->clone(), type, "ASOF JOIN")),
        TRY(context.coercer.coerce_to_common(operands[1]->clone(), type, "ASOF JOIN")),
        context.coercer, condition.location);
}

/// Turns an ASOF join into a lateral join with `(right WHERE conditions ORDER BY nearest LIMIT 1)`. The rule merge_asof_joins
/// may choose another algorithm.
Status keep_nearest_row(BindContext& context, const ast::JoinRef& ref, LogicalJoin& join,
                        std::span<ScopeTable> tables) {
    using Kind = OperatorSpec::Kind;
    const std::set<ColumnId> right = output_column_set(join.child(1));
    std::vector<SortKey> keys;
    for (ExprPtr& condition : join.conditions) {
        ExprPtr comparison = TRY(asof_comparison(context, *condition, right));
        if (!comparison) continue;
        condition = std::move(comparison);
        const Kind kind = condition->call().op->kind;
        const bool descends = kind == Kind::kLess || kind == Kind::kLessEqual;
        if (kind != Kind::kEqual)
            keys.push_back({condition->children[0]->clone(), descends, descends});
    }
    if (keys.size() != 1)
        return Error(SqlState::kSyntaxError,
                     "ASOF JOIN requires exactly one inequality between its two sides")
            .hint("Write a condition such as a.key = b.key AND a.time >= b.time.")
            .at(ref.location);
    LogicalPtr matching =
        filter_above(std::move(join.children[1]), std::exchange(join.conditions, {}));
    for (ScopeTable& table : tables)
        if (table.place == &join.children[1]) table.place = &matching->children[0];
    auto sorted = make_above<LogicalSort>(std::move(matching));
    sorted->keys = std::move(keys);
    auto first = make_above<LogicalLimit>(std::move(sorted));
    first->limit = make_constant(Value::int8(1));
    join.children[1] = std::move(first);
    join.lateral = true;
    return {};
}

}  // namespace

LogicalPtr join_pair(JoinKind kind, LogicalPtr left, LogicalPtr right) {
    auto join = make_above<LogicalJoin>(std::move(left), std::move(right));
    join->join = kind;
    const std::set<ColumnId> free = free_columns(join->child(1));
    for (ColumnId id : output_columns(join->child(0))) join->lateral |= free.contains(id);
    return join;
}

Result<LogicalPtr> bind_join(BindContext& context, const ast::JoinRef& ref, Scope& scope) {
    std::size_t left_tables = scope.tables.size();
    std::size_t left_begin = scope.visible.size();
    static constexpr JoinKind kKinds[] = {JoinKind::kInner, JoinKind::kLeft,  JoinKind::kRight,
                                          JoinKind::kFull,  JoinKind::kInner, JoinKind::kLeft};
    JoinKind kind = kKinds[static_cast<int>(ref.join)];
    auto bind_side = [&](const ast::TableRef& side, bool nullable) {
        const auto recursion = context.ctes.restrict_recursion(
            nullable ? RecursionContext::kOuterJoin : RecursionContext::kAllowed);
        return bind_table_ref(context, side, scope);
    };
    std::size_t first_conflicting_table = scope.first_conflicting_table;
    if (!ref.alias.name.empty()) scope.first_conflicting_table = left_tables;
    LogicalPtr left = TRY(bind_side(*ref.left, keeps_unmatched_right(kind)));
    std::size_t right_begin = scope.visible.size(), right_tables = scope.tables.size();
    LogicalPtr right =
        TRY(bind_side(*ref.right, kind == JoinKind::kLeft || kind == JoinKind::kFull));
    scope.first_conflicting_table = first_conflicting_table;
    std::size_t end = scope.visible.size();
    LogicalPtr joined = join_pair(kind, std::move(left), std::move(right));
    auto& join = joined->as<LogicalJoin>();
    for (std::size_t i = left_tables; i < scope.tables.size(); ++i) {
        for (LogicalPtr& side : join.children) {
            if (scope.tables[i].plan == side.get()) scope.tables[i].place = &side;
        }
    }
    if (join.lateral && keeps_unmatched_right(kind)) {
        return error(SqlState::kInvalidColumnReference,
                     "invalid reference to FROM-clause entry for table \"{}\"",
                     lateral_source(join, std::span(scope.tables).subspan(left_tables)))
            .detail("The combining JOIN type must be INNER or LEFT for a LATERAL reference.")
            .at(ref.location);
    }
    TRY(merge_columns(context, ref, {left_begin, right_begin, end}, join, scope));
    if (ref.on)
        split_conjunction(TRY(bind_on(context, ref, left_tables, left_begin, scope)),
                          join.conditions);
    if (ref.join >= ast::JoinKind::kAsof) {
        if (!scope.locking.empty())
            return not_supported("a locking clause with ASOF JOIN", ref.location);
        TRY(keep_nearest_row(context, ref, join, std::span(scope.tables).subspan(right_tables)));
    }
    for (std::size_t i = left_tables; i < scope.tables.size(); ++i) {
        const bool is_left = i < right_tables;
        if (kind == JoinKind::kFull || kind == (is_left ? JoinKind::kRight : JoinKind::kLeft))
            scope.tables[i].nullable = true;
    }
    if (!ref.alias.name.empty()) TRY(add_join_alias(context, ref, left_tables, left_begin, scope));
    return joined;
}

}  // namespace aerolith
