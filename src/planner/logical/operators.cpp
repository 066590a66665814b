#include "planner/logical/operators.h"

namespace aerolith {
namespace {

ExprPtr clone_or_null(const ExprPtr& expr) {
    return expr ? expr->clone() : nullptr;
}

std::vector<ExprPtr> clone_all(const std::vector<ExprPtr>& exprs) {
    std::vector<ExprPtr> copies;
    copies.reserve(exprs.size());
    for (const ExprPtr& expr : exprs) copies.push_back(clone_or_null(expr));
    return copies;
}

std::vector<AssignmentTarget> clone_all(const std::vector<AssignmentTarget>& targets) {
    std::vector<AssignmentTarget> copies;
    copies.reserve(targets.size());
    for (const AssignmentTarget& target : targets)
        copies.push_back({target.number, clone_or_null(target.expr)});
    return copies;
}

}  // namespace

bool SetFunctionItem::unpacks_records() const {
    return is_defined && !(function && (function->routine || function->spec->takes_definitions));
}

SetFunctionItem SetFunctionItem::clone() const {
    return {function, clone_all(arguments), clone_or_null(scalar), columns, is_defined};
}

IndexExpressions IndexExpressions::clone() const {
    return {index, clone_all(columns), clone_all(predicate)};
}

LogicalScan::LogicalScan(const LogicalScan& other)
    : LogicalOp(other),
      table(other.table),
      alias(other.alias),
      columns(other.columns),
      statistics(other.statistics),
      stored_bytes(other.stored_bytes),
      segment_bytes(other.segment_bytes),
      partition_condition(other.partition_condition),
      filter_columns(other.filter_columns),
      parts(other.parts),
      unread(other.unread) {
    for (const IndexExpressions& index : other.index_expressions)
        index_expressions.push_back(index.clone());
}

LogicalSetFunction::LogicalSetFunction(const LogicalSetFunction& other)
    : LogicalOp(other), ordinality(other.ordinality), alias(other.alias) {
    for (const SetFunctionItem& item : other.items) items.push_back(item.clone());
}

LogicalWindow::LogicalWindow(const LogicalWindow& other)
    : LogicalOp(other), window(other.window.clone()) {
    for (const AggregateItem& item : other.calls)
        calls.push_back({item.column, item.call->clone()});
}

LogicalModify::LogicalModify(const LogicalModify& other)
    : LogicalOp(other),
      table(other.table),
      alias(other.alias),
      row(other.row),
      system(other.system),
      given(other.given),
      generated(clone_all(other.generated)),
      references(other.references),
      referenced_by(other.referenced_by),
      only(other.only),
      route(other.route),
      root(other.root) {
    for (const RowCheck& check : other.checks) checks.push_back(check.clone());
    returning.present = other.returning.present;
    returning.has_versions = other.returning.has_versions;
    returning.existing = other.returning.existing;
    returning.action = other.returning.action;
    for (const ProjectItem& item : other.returning.items)
        returning.items.push_back({item.column, item.expr->clone()});
}

LogicalInsert::LogicalInsert(const LogicalInsert& other)
    : LogicalModify(other), values(clone_all(other.values)) {
    conflict.action = other.conflict.action;
    conflict.arbiters = other.conflict.arbiters;
    conflict.excluded = other.conflict.excluded;
    conflict.assignments = clone_all(other.conflict.assignments);
    conflict.where = clone_or_null(other.conflict.where);
}

LogicalUpdate::LogicalUpdate(const LogicalUpdate& other)
    : LogicalModify(other),
      mark(other.mark),
      assignments(clone_all(other.assignments)),
      recheck(clone_all(other.recheck)) {}

LogicalDelete::LogicalDelete(const LogicalDelete& other)
    : LogicalModify(other), mark(other.mark), recheck(clone_all(other.recheck)) {}

LogicalMerge::LogicalMerge(const LogicalMerge& other)
    : LogicalModify(other),
      mark(other.mark),
      recheck(clone_all(other.recheck)),
      has_source(clone_all(other.has_source)),
      rejoin(clone_all(other.rejoin)),
      members(other.members) {
    for (const MergeAction& action : other.actions) {
        actions.push_back({action.kind, action.matched, action.by_source,
                           clone_or_null(action.condition), clone_all(action.values)});
    }
}

namespace {

/// Calls `visit(column, type)` for each output column of `op`.
void each_output(const LogicalOp& op, const auto& visit) {
    const auto columns = [&](const auto& all) {
        for (const auto& column : all) visit(column, column.type);
    };
    const auto items = [&](const std::vector<ProjectItem>& all) {
        for (const ProjectItem& item : all) visit(item.column, item.expr->type);
    };
    const auto calls = [&](const std::vector<AggregateItem>& all) {
        for (const AggregateItem& item : all) visit(item.column, item.call->type);
    };
    switch (op.kind) {
        case LogicalKind::kEmpty:
            return;
        case LogicalKind::kScan:
            return columns(static_cast<const LogicalScan&>(op).columns);
        case LogicalKind::kVirtualScan:
            return columns(static_cast<const LogicalVirtualScan&>(op).columns);
        case LogicalKind::kValues:
            return columns(static_cast<const LogicalValues&>(op).columns);
        case LogicalKind::kProjectSet:
            each_output(op.child(), visit);
            [[fallthrough]];
        case LogicalKind::kSetFunction: {
            const auto& rows = static_cast<const LogicalSetFunction&>(op);
            for (const SetFunctionItem& item : rows.items) columns(item.columns);
            if (rows.ordinality) visit(*rows.ordinality, rows.ordinality->type);
            return;
        }
        case LogicalKind::kProject:
            return items(static_cast<const LogicalProject&>(op).items);
        case LogicalKind::kJoin: {
            const JoinKind join = static_cast<const LogicalJoin&>(op).join;
            each_output(op.child(0), visit);
            if (join != JoinKind::kSemi && join != JoinKind::kAnti) each_output(op.child(1), visit);
            return;
        }
        case LogicalKind::kAggregate:
            items(static_cast<const LogicalAggregate&>(op).groups);
            return calls(static_cast<const LogicalAggregate&>(op).aggregates);
        case LogicalKind::kWindow:
            each_output(op.child(), visit);
            return calls(static_cast<const LogicalWindow&>(op).calls);
        case LogicalKind::kSetOperation:
            return columns(static_cast<const LogicalSetOperation&>(op).columns);
        case LogicalKind::kCte:
            return each_output(op.child(1), visit);
        case LogicalKind::kCommands:
            if (const auto returning = static_cast<const LogicalCommands&>(op).returning)
                each_output(op.child(*returning), visit);
            return;
        case LogicalKind::kCteScan:
            return columns(static_cast<const LogicalCteScan&>(op).columns);
        case LogicalKind::kRecursive:
            return columns(static_cast<const LogicalRecursive&>(op).columns);
        case LogicalKind::kInsert:
        case LogicalKind::kUpdate:
        case LogicalKind::kDelete:
        case LogicalKind::kMerge:
            return items(static_cast<const LogicalModify&>(op).returning.items);
        case LogicalKind::kFilter:
        case LogicalKind::kSort:
        case LogicalKind::kLimit:
        case LogicalKind::kDistinct:
        case LogicalKind::kLockRows:
            return each_output(op.child(), visit);
    }
}

}  // namespace

std::vector<ColumnId> output_columns(const LogicalOp& op) {
    std::vector<ColumnId> out;
    each_output(op, [&](const auto& column, Type) { out.push_back(column.id); });
    return out;
}

std::vector<OutputColumn> typed_output_columns(const LogicalOp& op) {
    std::vector<OutputColumn> out;
    each_output(op, [&](const auto& column, Type type) {
        out.push_back({column.id, column.name, type});
    });
    return out;
}

namespace {

/// Applies the callback to the expressions in each kind of container. Serves both the const and non-const traversal.
class ExprVisitor {
  public:
    explicit ExprVisitor(const std::function<void(ExprPtr&)>& visit) : visit_(visit) {}

    void one(ExprPtr& expr) {
        if (expr) visit_(expr);
    }
    void all(std::vector<ExprPtr>& exprs) {
        for (ExprPtr& expr : exprs) one(expr);
    }
    void all(std::vector<SortKey>& keys) {
        for (SortKey& key : keys) one(key.expr);
    }
    void all(std::vector<ProjectItem>& items) {
        for (ProjectItem& item : items) one(item.expr);
    }
    void all(std::vector<AggregateItem>& items) {
        for (AggregateItem& item : items) one(item.call);
    }
    void all(std::vector<AssignmentTarget>& targets) {
        for (AssignmentTarget& target : targets) one(target.expr);
    }
    void modify(LogicalModify& op) {
        for (RowCheck& check : op.checks) one(check.condition);
        all(op.generated);
        all(op.returning.items);
    }

  private:
    const std::function<void(ExprPtr&)>& visit_;
};

}  // namespace

void for_each_expr(LogicalOp& op, const std::function<void(ExprPtr&)>& visit) {
    ExprVisitor to(visit);
    switch (op.kind) {
        case LogicalKind::kValues:
            for (auto& row : static_cast<LogicalValues&>(op).rows) to.all(row);
            break;
        case LogicalKind::kSetFunction:
        case LogicalKind::kProjectSet:
            for (SetFunctionItem& item : static_cast<LogicalSetFunction&>(op).items) {
                to.all(item.arguments);
                to.one(item.scalar);
            }
            break;
        case LogicalKind::kProject:
            to.all(static_cast<LogicalProject&>(op).items);
            break;
        case LogicalKind::kFilter:
            to.all(static_cast<LogicalFilter&>(op).conditions);
            break;
        case LogicalKind::kJoin:
            to.all(static_cast<LogicalJoin&>(op).conditions);
            break;
        case LogicalKind::kAggregate:
            to.all(static_cast<LogicalAggregate&>(op).groups);
            to.all(static_cast<LogicalAggregate&>(op).aggregates);
            break;
        case LogicalKind::kWindow: {
            auto& window = static_cast<LogicalWindow&>(op);
            WindowSpecification::each(window.window, [&](ExprPtr& expr) { to.one(expr); });
            to.all(window.calls);
            break;
        }
        case LogicalKind::kSort:
            to.all(static_cast<LogicalSort&>(op).keys);
            break;
        case LogicalKind::kLimit: {
            auto& limit = static_cast<LogicalLimit&>(op);
            to.one(limit.limit);
            to.one(limit.offset);
            to.all(limit.ties);
            break;
        }
        case LogicalKind::kDistinct:
            to.all(static_cast<LogicalDistinct&>(op).keys);
            break;
        case LogicalKind::kLockRows:
            to.all(static_cast<LogicalLockRows&>(op).recheck);
            break;
        case LogicalKind::kInsert: {
            auto& insert = static_cast<LogicalInsert&>(op);
            to.all(insert.values);
            to.all(insert.conflict.assignments);
            to.one(insert.conflict.where);
            to.modify(insert);
            break;
        }
        case LogicalKind::kUpdate:
            to.all(static_cast<LogicalUpdate&>(op).assignments);
            to.all(static_cast<LogicalUpdate&>(op).recheck);
            to.modify(static_cast<LogicalModify&>(op));
            break;
        case LogicalKind::kDelete:
            to.all(static_cast<LogicalDelete&>(op).recheck);
            to.modify(static_cast<LogicalModify&>(op));
            break;
        case LogicalKind::kMerge: {
            auto& merge = static_cast<LogicalMerge&>(op);
            for (MergeAction& action : merge.actions) {
                to.one(action.condition);
                to.all(action.values);
            }
            to.all(merge.recheck);
            to.all(merge.has_source);
            to.all(merge.rejoin);
            to.modify(merge);
            break;
        }
        default:
            break;
    }
}

void for_each_expr(const LogicalOp& op, const std::function<void(const Expr&)>& visit) {
    // The const_cast is safe: the callback receives only const references.
    for_each_expr(const_cast<LogicalOp&>(op), [&](ExprPtr& expr) { visit(*expr); });
}

namespace {

void add_modify_columns(const LogicalOp& op, std::vector<ColumnId>& made) {
    if (!is_modify(op.kind)) return;
    for (const ScanColumn& column : static_cast<const LogicalModify&>(op).row)
        made.push_back(column.id);
    const ReturningClause& returning = static_cast<const LogicalModify&>(op).returning;
    for (const ScanColumn& column : returning.existing) made.push_back(column.id);
    if (returning.action) made.push_back(returning.action);
    if (op.kind != LogicalKind::kInsert) return;
    for (const ScanColumn& column : static_cast<const LogicalInsert&>(op).conflict.excluded)
        made.push_back(column.id);
}

void collect_made_and_read(const LogicalOp& op, std::vector<ColumnId>& made,
                           std::set<ColumnId>& read) {
    // These operators only pass on the columns of their children.
    if (op.kind != LogicalKind::kFilter && op.kind != LogicalKind::kJoin &&
        op.kind != LogicalKind::kSort && op.kind != LogicalKind::kLimit)
        std::ranges::copy(output_columns(op), std::back_inserter(made));
    add_modify_columns(op, made);
    for_each_expr(op, [&](const Expr& expr) { collect_columns(expr, read); });
    for (const LogicalPtr& child : op.children) collect_made_and_read(*child, made, read);
}

}  // namespace

void for_each_column(LogicalOp& plan, const std::function<void(ExprPtr&)>& visit) {
    for_each_expr(plan, [&](ExprPtr& expr) {
        rewrite(expr, [&](ExprPtr& node) {
            if (node->kind == ExprKind::kColumn) return visit(node);
            if (node->kind != ExprKind::kSubquery) return;
            std::shared_ptr<LogicalOp>& inner = node->get<SubqueryCall>().plan;
            inner = inner->clone();
            for_each_column(*inner, visit);
        });
    });
    for (LogicalPtr& child : plan.children) for_each_column(*child, visit);
}

std::set<ColumnId> free_columns(const LogicalOp& op) {
    std::vector<ColumnId> made;
    std::set<ColumnId> read;
    collect_made_and_read(op, made, read);
    for (const ColumnId id : made) read.erase(id);
    return read;
}

bool reads_cte(const LogicalOp& op, const std::set<std::uint32_t>& ctes) {
    if (op.kind == LogicalKind::kCteScan)
        return ctes.contains(static_cast<const LogicalCteScan&>(op).cte);
    bool found = std::ranges::any_of(
        op.children, [&](const LogicalPtr& child) { return reads_cte(*child, ctes); });
    if (found) return true;
    for_each_expr(op, [&](const Expr& expr) {
        walk(expr, [&](const Expr& node) {
            if (node.kind == ExprKind::kSubquery)
                found = found || reads_cte(*node.get<SubqueryCall>().plan, ctes);
        });
    });
    return found;
}

std::size_t count_cte_references(const LogicalOp& op, std::uint32_t cte) {
    std::size_t count =
        op.kind == LogicalKind::kCteScan && static_cast<const LogicalCteScan&>(op).cte == cte;
    for (std::size_t i = 0; i < op.children.size(); ++i) {
        const std::size_t below = count_cte_references(op.child(i), cte);
        count += op.kind == LogicalKind::kRecursive && i == 1 ? 2 * below : below;
    }
    for_each_expr(op, [&](const Expr& expr) {
        walk(expr, [&](const Expr& node) {
            if (node.kind == ExprKind::kSubquery)
                count += 2 * count_cte_references(*node.get<SubqueryCall>().plan, cte);
        });
    });
    return count;
}

bool is_repeatable(const LogicalOp& op) {
    if (is_modify(op.kind) || op.kind == LogicalKind::kLockRows) return false;
    bool repeatable = true;
    for_each_expr(op, [&](const Expr& expr) {
        repeatable = repeatable && volatility_of(expr) != Volatility::kVolatile;
        walk(expr, [&](const Expr& node) {
            if (node.kind == ExprKind::kSubquery)
                repeatable = repeatable && is_repeatable(*node.get<SubqueryCall>().plan);
        });
    });
    for (const LogicalPtr& child : op.children) repeatable = repeatable && is_repeatable(*child);
    return repeatable;
}

bool changes_data(const LogicalOp& op) {
    return is_modify(op.kind) || std::ranges::any_of(op.children, [](const LogicalPtr& child) {
               return changes_data(*child);
           });
}

bool deeper_than(const LogicalOp& plan, std::size_t levels) {
    std::vector<std::pair<const LogicalOp*, std::size_t>> waiting = {{&plan, 1}};
    while (!waiting.empty()) {
        auto [op, level] = waiting.back();
        waiting.pop_back();
        if (level > levels) return true;
        for (const LogicalPtr& child : op->children) waiting.push_back({child.get(), level + 1});
    }
    return false;
}

bool has_expressions(const IndexDescriptor& index) {
    return index.predicate || std::ranges::any_of(index.columns, [](const IndexColumn& column) {
               return column.number == 0;
           });
}

bool is_key_column(const RelationDescriptor& table, std::int16_t number) {
    return std::ranges::any_of(table.indexes, [&](const IndexDescriptor& index) {
        return index.unique && !has_expressions(index) &&
               std::ranges::any_of(index.columns, [&](const IndexColumn& column) {
                   return column.number == number;
               });
    });
}

}  // namespace aerolith
