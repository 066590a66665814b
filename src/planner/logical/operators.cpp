#include "planner/logical/operators.h"

#include "planner/logical/deep_trees.h"
#include "planner/logical/graph_search.h"

namespace aerolith {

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
    : LogicalOpOf(other),
      index_expressions(clone_all(other.index_expressions)),
      table(other.table),
      alias(other.alias),
      repetition(other.repetition),
      columns(other.columns),
      statistics(other.statistics),
      stored_bytes(other.stored_bytes),
      segment_bytes(other.segment_bytes),
      partition_condition(other.partition_condition),
      filter_columns(other.filter_columns),
      parts(other.parts),
      unread(other.unread),
      foreign(other.foreign) {}

LogicalSetFunction::LogicalSetFunction(const LogicalSetFunction& other)
    : LogicalOp(other),
      items(clone_all(other.items)),
      ordinality(other.ordinality),
      alias(other.alias) {}

LogicalWindow::LogicalWindow(const LogicalWindow& other)
    : LogicalOpOf(other), window(other.window.clone()), calls(clone_all(other.calls)) {}

LogicalModify::LogicalModify(const LogicalModify& other)
    : LogicalOp(other),
      table(other.table),
      alias(other.alias),
      row(other.row),
      system(other.system),
      checks(clone_all(other.checks)),
      given(other.given),
      generated(clone_all(other.generated)),
      references(other.references),
      referenced_by(other.referenced_by),
      returning{clone_all(other.returning.items), other.returning.present,
                other.returning.has_versions, other.returning.existing, other.returning.action},
      only(other.only),
      route(other.route),
      root(other.root),
      foreign(other.foreign) {}

LogicalInsert::LogicalInsert(const LogicalInsert& other)
    : LogicalOpOf(other), values(clone_all(other.values)) {
    conflict.action = other.conflict.action;
    conflict.arbiters = other.conflict.arbiters;
    conflict.excluded = other.conflict.excluded;
    conflict.assignments = clone_all(other.conflict.assignments);
    conflict.where = clone_or_null(other.conflict.where);
}

LogicalUpdate::LogicalUpdate(const LogicalUpdate& other)
    : LogicalOpOf(other),
      mark(other.mark),
      assignments(clone_all(other.assignments)),
      recheck(clone_all(other.recheck)) {}

LogicalDelete::LogicalDelete(const LogicalDelete& other)
    : LogicalOpOf(other), mark(other.mark), recheck(clone_all(other.recheck)) {}

LogicalMerge::LogicalMerge(const LogicalMerge& other)
    : LogicalOpOf(other),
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
            return columns(op.as<LogicalScan>().columns);
        case LogicalKind::kVirtualScan:
            return columns(op.as<LogicalVirtualScan>().columns);
        case LogicalKind::kValues:
            return columns(op.as<LogicalValues>().columns);
        case LogicalKind::kProjectSet:
            each_output(op.child(), visit);
            [[fallthrough]];
        case LogicalKind::kSetFunction: {
            const auto& rows = op.as<LogicalSetFunction>();
            for (const SetFunctionItem& item : rows.items) columns(item.columns);
            if (rows.ordinality) visit(*rows.ordinality, rows.ordinality->type);
            return;
        }
        case LogicalKind::kProject:
            return items(op.as<LogicalProject>().items);
        case LogicalKind::kJoin: {
            const JoinKind join = op.as<LogicalJoin>().join;
            each_output(op.child(0), visit);
            if (join != JoinKind::kSemi && join != JoinKind::kAnti) each_output(op.child(1), visit);
            return;
        }
        case LogicalKind::kAggregate:
            items(op.as<LogicalAggregate>().groups);
            return calls(op.as<LogicalAggregate>().aggregates);
        case LogicalKind::kWindow:
            each_output(op.child(), visit);
            return calls(op.as<LogicalWindow>().calls);
        case LogicalKind::kSetOperation:
            return columns(op.as<LogicalSetOperation>().columns);
        case LogicalKind::kCte:
            return each_output(op.child(1), visit);
        case LogicalKind::kCommands:
            if (const auto returning = op.as<LogicalCommands>().returning)
                each_output(op.child(*returning), visit);
            return;
        case LogicalKind::kCteScan:
            return columns(op.as<LogicalCteScan>().columns);
        case LogicalKind::kRecursive:
            return columns(op.as<LogicalRecursive>().columns);
        case LogicalKind::kGraphSearch:
            each_output(op.child(), visit);
            return columns(op.as<LogicalGraphSearch>().columns);
        case LogicalKind::kInsert:
        case LogicalKind::kUpdate:
        case LogicalKind::kDelete:
        case LogicalKind::kMerge:
            return items(op.as<LogicalModify>().returning.items);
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

std::set<ColumnId> output_column_set(const LogicalOp& op) {
    const std::vector<ColumnId> ids = output_columns(op);
    return {ids.begin(), ids.end()};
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
    template <class Item>
    void all(std::vector<Item>& items) {
        for (Item& item : items) one(item.expr);
    }
    void all(std::vector<AggregateItem>& items) {
        for (AggregateItem& item : items) one(item.call);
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
            for (auto& row : op.as<LogicalValues>().rows) to.all(row);
            break;
        case LogicalKind::kSetFunction:
        case LogicalKind::kProjectSet:
            for (SetFunctionItem& item : op.as<LogicalSetFunction>().items) {
                to.all(item.arguments);
                to.one(item.scalar);
            }
            break;
        case LogicalKind::kProject:
            to.all(op.as<LogicalProject>().items);
            break;
        case LogicalKind::kFilter:
            to.all(op.as<LogicalFilter>().conditions);
            break;
        case LogicalKind::kJoin:
            to.all(op.as<LogicalJoin>().conditions);
            break;
        case LogicalKind::kAggregate:
            to.all(op.as<LogicalAggregate>().groups);
            to.all(op.as<LogicalAggregate>().aggregates);
            break;
        case LogicalKind::kWindow: {
            auto& window = op.as<LogicalWindow>();
            WindowSpecification::each(window.window, [&](ExprPtr& expr) { to.one(expr); });
            to.all(window.calls);
            break;
        }
        case LogicalKind::kSort:
            to.all(op.as<LogicalSort>().keys);
            break;
        case LogicalKind::kLimit: {
            auto& limit = op.as<LogicalLimit>();
            to.one(limit.limit);
            to.one(limit.offset);
            to.all(limit.ties);
            break;
        }
        case LogicalKind::kDistinct:
            to.all(op.as<LogicalDistinct>().keys);
            break;
        case LogicalKind::kLockRows:
            to.all(op.as<LogicalLockRows>().recheck);
            break;
        case LogicalKind::kInsert: {
            auto& insert = op.as<LogicalInsert>();
            to.all(insert.values);
            to.all(insert.conflict.assignments);
            to.one(insert.conflict.where);
            to.modify(insert);
            break;
        }
        case LogicalKind::kUpdate:
            to.all(op.as<LogicalUpdate>().assignments);
            to.all(op.as<LogicalUpdate>().recheck);
            to.modify(op.as<LogicalModify>());
            break;
        case LogicalKind::kDelete:
            to.all(op.as<LogicalDelete>().recheck);
            to.modify(op.as<LogicalModify>());
            break;
        case LogicalKind::kMerge: {
            auto& merge = op.as<LogicalMerge>();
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
    for (const ScanColumn& column : op.as<LogicalModify>().row) made.push_back(column.id);
    const ReturningClause& returning = op.as<LogicalModify>().returning;
    for (const ScanColumn& column : returning.existing) made.push_back(column.id);
    if (returning.action) made.push_back(returning.action);
    if (op.kind != LogicalKind::kInsert) return;
    for (const ScanColumn& column : op.as<LogicalInsert>().conflict.excluded)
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

void for_each_node(const LogicalOp& op, const std::function<void(const Expr&)>& visit) {
    for_each_expr(op, [&](const Expr& expr) { walk(expr, visit); });
}

void for_each_subquery(const LogicalOp& op, const std::function<void(const LogicalOp&)>& visit) {
    for_each_node(op, [&](const Expr& node) {
        if (node.kind == ExprKind::kSubquery) visit(*node.get<SubqueryCall>().plan);
    });
}

void rewrite_nodes(LogicalOp& plan, ExprKind kind, const std::function<void(ExprPtr&)>& visit) {
    for_each_expr(plan, [&](ExprPtr& expr) {
        rewrite(expr, [&](ExprPtr& node) {
            if (node->kind == kind) return visit(node);
            if (node->kind != ExprKind::kSubquery) return;
            std::shared_ptr<LogicalOp>& inner = node->get<SubqueryCall>().plan;
            inner = inner->clone();
            rewrite_nodes(*inner, kind, visit);
        });
    });
    for (LogicalPtr& child : plan.children) rewrite_nodes(*child, kind, visit);
}

void substitute_items(ExprPtr& expr, const std::vector<ProjectItem>& items) {
    rewrite(expr, [&](ExprPtr& node) {
        if (node->kind != ExprKind::kColumn) return;
        const auto item =
            std::ranges::find(items, node->column(), [](const auto& one) { return one.column.id; });
        if (item != items.end()) node = item->expr->clone();
    });
}

void substitute_items(LogicalOp& plan, const std::vector<ProjectItem>& items) {
    rewrite_nodes(plan, ExprKind::kColumn, [&](ExprPtr& node) { substitute_items(node, items); });
}

bool contains_operator(const LogicalOp& op, std::initializer_list<LogicalKind> kinds) {
    return std::ranges::count(kinds, op.kind) > 0 ||
           std::ranges::any_of(op.children, [&](const LogicalPtr& child) {
               return contains_operator(*child, kinds);
           });
}

std::set<ColumnId> free_columns(const LogicalOp& op) {
    std::vector<ColumnId> made;
    std::set<ColumnId> read;
    collect_made_and_read(op, made, read);
    for (const ColumnId id : made) read.erase(id);
    return read;
}

bool reads_cte(const LogicalOp& op, const std::set<std::uint32_t>& ctes) {
    if (op.kind == LogicalKind::kCteScan) return ctes.contains(op.as<LogicalCteScan>().cte);
    bool found = std::ranges::any_of(
        op.children, [&](const LogicalPtr& child) { return reads_cte(*child, ctes); });
    if (found) return true;
    for_each_subquery(op, [&](const LogicalOp& plan) { found = found || reads_cte(plan, ctes); });
    return found;
}

std::size_t count_cte_references(const LogicalOp& op, std::uint32_t cte) {
    std::size_t count = op.kind == LogicalKind::kCteScan && op.as<LogicalCteScan>().cte == cte;
    for (std::size_t i = 0; i < op.children.size(); ++i) {
        const std::size_t below = count_cte_references(op.child(i), cte);
        count += op.kind == LogicalKind::kRecursive && i == 1 ? 2 * below : below;
    }
    for_each_subquery(op,
                      [&](const LogicalOp& plan) { count += 2 * count_cte_references(plan, cte); });
    return count;
}

bool is_repeatable(const Expr& expr) {
    return !is_volatile(expr) && !any_node(expr, [](const Expr& node) {
        return node.kind == ExprKind::kSubquery && !is_repeatable(*node.get<SubqueryCall>().plan);
    });
}

bool is_repeatable(const LogicalOp& op) {
    if (is_modify(op.kind) || op.kind == LogicalKind::kLockRows) return false;
    bool repeatable = true;
    for_each_expr(op, [&](const Expr& expr) { repeatable = repeatable && is_repeatable(expr); });
    for (const LogicalPtr& child : op.children) repeatable = repeatable && is_repeatable(*child);
    return repeatable;
}

bool changes_data(const LogicalOp& op) {
    return is_modify(op.kind) || std::ranges::any_of(op.children, [](const LogicalPtr& child) {
               return changes_data(*child);
           });
}

LogicalOp::~LogicalOp() {
    destroy_if_deep(children);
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
