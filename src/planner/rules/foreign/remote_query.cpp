#include "planner/rules/foreign/remote_query.h"

#include <fmt/ranges.h>

#include "catalog/foreign_tables.h"
#include "catalog/system_columns.h"
#include "planner/logical/filtered_scan.h"
#include "types/type_parts.h"

namespace aerolith {

std::string RemoteQuery::where_clause() const {
    return where.empty() ? "" : fmt::format(" WHERE {}", fmt::join(where, " AND "));
}

std::string RemoteQuery::select(const std::vector<std::string>& items) const {
    std::string sql = fmt::format("SELECT {}{} FROM {}{}", items.empty() ? "NULL" : "",
                                  fmt::join(items, ", "), from, where_clause());
    if (groups)
        sql += fmt::format(" GROUP BY {}{}", groups->empty() ? "()" : "", fmt::join(*groups, ", "));
    return sql + order_and_limit + lock;
}

Value foreign_system_value(const ScanColumn& column, Oid table) {
    if (column.number == kRowKeyColumn) return Value::null(column.type);
    if (column.number == kCtidColumn)
        return parse_typed("(4294967295,0)", column.type, FormatSettings()).value();
    return Value::of(column.type,
                     static_cast<std::int32_t>(column.number == kTableOidColumn ? table : 0));
}

std::optional<RemoteQuery> RemoteQueryBuilder::translate_scan(const LogicalScan& scan) {
    if (!scan.foreign || scan.foreign->remote_name.empty()) return std::nullopt;
    const std::string alias = fmt::format("r{}", ++aliases_);
    RemoteQuery query{.scan = &scan, .from = scan.foreign->remote_name + ' ' + alias};
    for (const ScanColumn& column : scan.columns) {
        std::string& text = query.columns[column.id];
        if (column.number > 0) {
            text = alias + '.' + remote_column_name(scan.table->column(column.number));
        } else if (column.number == kRowKeyColumn) {
            // The partitions of a remote table use the same values of ctid.
            text = fmt::format("({0}.tableoid::text || {0}.ctid::text)", alias);
            const auto lock = locks_.find(scan.table->oid);
            query.lock = lock == locks_.end() ? " FOR UPDATE" : lock->second;
        } else if (column.number == kCtidColumn) {
            text = alias + ".ctid";
        } else {
            const ExprPtr value = make_constant(foreign_system_value(column, scan.table->oid));
            text = printer_.print(*value, {}).value();
            query.has_computed_columns = true;
        }
    }
    return query;
}

void RemoteQueryBuilder::nest(RemoteQuery& query) {
    const std::string alias = fmt::format("s{}", ++aliases_);
    std::vector<std::string> items;
    for (auto& [id, text] : query.columns) {
        items.push_back(fmt::format("{} AS c{}", text, items.size() + 1));
        text = fmt::format("{}.c{}", alias, items.size());
    }
    query.from = fmt::format("({}) {}", query.select(items), alias);
    query.where.clear();
    query.groups.reset();
    query.has_computed_columns = false;
}

std::vector<std::string> RemoteQueryBuilder::print_conditions(
    const std::vector<ExprPtr>& conditions, RemoteQuery& query) {
    std::set<ColumnId> columns;
    for (const auto& [id, text] : query.columns) columns.insert(id);
    std::vector<std::string> printed;
    for (const ExprPtr& condition : conditions) {
        // The number of rows that arrive must reveal nothing about the rows that a local condition hides.
        const bool may_leak = hides_rows_ && !is_plain_comparison(*condition, columns);
        if (auto text = may_leak ? std::nullopt : printer_.print(*condition, query.columns))
            printed.push_back(std::move(*text));
        else
            query.local_conditions.push_back(condition.get());
    }
    return printed;
}

std::optional<RemoteQuery> RemoteQueryBuilder::translate_input(const LogicalOp& op) {
    std::optional<RemoteQuery> query = translate(op);
    if (!query || !query->local_conditions.empty()) return std::nullopt;
    if (query->groups) nest(*query);
    return query;
}

std::optional<RemoteQuery> RemoteQueryBuilder::translate_join(const LogicalJoin& join) {
    // A cross join would transfer more rows than its inputs have.
    if (join.lateral || join.conditions.empty()) return std::nullopt;
    std::optional<RemoteQuery> left = translate_input(join.child(0));
    std::optional<RemoteQuery> right = left ? translate_input(join.child(1)) : std::nullopt;
    const bool only_tests = join.join == JoinKind::kSemi || join.join == JoinKind::kAnti;
    if (!right || left->scan->table->server != right->scan->table->server ||
        left->scan->foreign->role != right->scan->foreign->role || !right->lock.empty() ||
        (!left->lock.empty() && !only_tests))
        return std::nullopt;
    const auto make_nullable = [this](RemoteQuery& side) {
        if (!side.where.empty() || side.has_computed_columns) nest(side);
    };
    if (keeps_unmatched_right(join.join)) make_nullable(*left);
    if (join.join == JoinKind::kLeft || join.join == JoinKind::kFull) make_nullable(*right);
    left->columns.insert(right->columns.begin(), right->columns.end());
    const std::vector<std::string> conditions = print_conditions(join.conditions, *left);
    if (conditions.empty() || (join.join != JoinKind::kInner && !left->local_conditions.empty()))
        return std::nullopt;
    left->has_barrier |= right->has_barrier;
    if (only_tests) {
        for (const auto& [id, text] : right->columns) left->columns.erase(id);
        std::ranges::copy(conditions, std::back_inserter(right->where));
        left->where.push_back(fmt::format(
            "{}EXISTS ({})", join.join == JoinKind::kAnti ? "NOT " : "", right->select({})));
        return left;
    }
    constexpr std::string_view kWords[] = {"INNER", "LEFT", "RIGHT", "FULL"};
    left->from = fmt::format("({} {} JOIN {} ON {})", left->from,
                             kWords[static_cast<std::size_t>(join.join)], right->from,
                             fmt::join(conditions, " AND "));
    std::ranges::move(right->where, std::back_inserter(left->where));
    left->has_computed_columns |= right->has_computed_columns;
    return left;
}

std::optional<RemoteQuery> RemoteQueryBuilder::translate(const LogicalOp& op) {
    if (const auto* scan = op.try_as<LogicalScan>()) return translate_scan(*scan);
    if (const auto* join = op.try_as<LogicalJoin>()) return translate_join(*join);
    if (const auto* filter = op.try_as<LogicalFilter>()) {
        std::optional<RemoteQuery> query = translate(op.child());
        if (!query) return std::nullopt;
        if (query->groups) nest(*query);
        std::ranges::move(print_conditions(filter->conditions, *query),
                          std::back_inserter(query->where));
        query->has_barrier |= filter->is_barrier;
        return query;
    }
    const auto* aggregate = op.try_as<LogicalAggregate>();
    if (aggregate ? !aggregate->grouping_sets.empty() : op.kind != LogicalKind::kProject)
        return std::nullopt;
    std::optional<RemoteQuery> query = translate_input(op.child());
    if (!query) return std::nullopt;
    RemoteColumns outputs;
    const auto add = [&](ColumnId id, const Expr& expr) {
        const std::optional<std::string> text = printer_.print(expr, query->columns);
        query->has_computed_columns |=
            expr.kind != ExprKind::kColumn || !query->columns.contains(expr.column());
        return text && outputs.insert_or_assign(id, *text).second;
    };
    for (const ProjectItem& item : aggregate ? aggregate->groups : op.as<LogicalProject>().items)
        if (!add(item.column.id, *item.expr)) return std::nullopt;
    if (aggregate) {
        if (!query->lock.empty()) return std::nullopt;
        query->groups.emplace();
        for (const ProjectItem& group : aggregate->groups) {
            // Only a built-in type is known to have the same equality on the other server.
            if (group.expr->type.oid >= kFirstUserOid) return std::nullopt;
            query->groups->push_back(outputs.at(group.column.id));
        }
        for (const AggregateItem& item : aggregate->aggregates)
            if (!add(item.column.id, *item.call)) return std::nullopt;
    }
    query->columns = std::move(outputs);
    return query;
}

}  // namespace aerolith
