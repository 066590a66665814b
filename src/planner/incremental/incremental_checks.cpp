#include "planner/incremental/incremental_checks.h"

#include "common/stack_depth.h"

namespace aerolith {
namespace {

/// Returns why the operator is not supported, or an empty string.
std::string_view non_incremental_construct(const LogicalOp& op) {
    switch (op.kind) {
        case LogicalKind::kScan:
        case LogicalKind::kProject:
            return {};
        case LogicalKind::kFilter:
            return op.as<LogicalFilter>().is_barrier
                       ? "a table whose row-level security applies to its owner"
                       : "";
        case LogicalKind::kJoin: {
            const auto& join = op.as<LogicalJoin>();
            return join.join != JoinKind::kInner ? "an outer join" : join.lateral ? "LATERAL" : "";
        }
        case LogicalKind::kAggregate:
            return op.as<LogicalAggregate>().grouping_sets.empty() ? "" : "grouping sets";
        case LogicalKind::kSetOperation:
            return op.as<LogicalSetOperation>().is_append()
                       ? ""
                       : "a set operation other than UNION ALL";
        case LogicalKind::kSetFunction:
        case LogicalKind::kProjectSet:
            return "a set-returning function";
        case LogicalKind::kWindow:
            return "a window function";
        case LogicalKind::kSort:
            return "ORDER BY";
        case LogicalKind::kLimit:
            return "LIMIT or OFFSET";
        case LogicalKind::kDistinct:
            return "DISTINCT";
        case LogicalKind::kCte:
            return "WITH or grouping sets";
        case LogicalKind::kLockRows:
            return "a locking clause";
        case LogicalKind::kVirtualScan:
            return "a system table";
        default:
            return "rows that do not come from a table";
    }
}

/// Returns whether a stable function depends on nothing but its arguments and the time zone.
bool depends_only_on_time_zone(const Expr& node) {
    constexpr std::string_view kNames[] = {"date_trunc", "date_part", "extract",    "date",
                                           "time",       "timestamp", "timestamptz"};
    if (node.kind != ExprKind::kFunction || node.call().function->routine) return false;
    const std::string_view name = node.call().function->signature.name;
    return std::ranges::count(kNames, name) > 0 ||
           (node.call().op && name.find("timestamptz") != name.npos);
}

/// Returns whether the node is immutable if its children are.
bool is_immutable_node(const Expr& node) {
    if (node.kind == ExprKind::kFunction)
        return node.call().function->spec->volatility == Volatility::kImmutable ||
               volatility_of(node) == Volatility::kImmutable;
    if (node.kind != ExprKind::kInOut && node.kind != ExprKind::kAnyAll) return true;
    const ExprPtr alone = node.clone();
    for (ExprPtr& child : alone->children) child = make_column(0, child->type);
    return volatility_of(*alone) == Volatility::kImmutable;
}

class IncrementalChecker {
  public:
    IncrementalChecker(const LogicalOp& plan, IncrementalQuery& query)
        : query_(query), needed_(output_column_set(plan)) {}

    /// Returns the number of joined tables.
    Result<int> check(const LogicalOp& op, bool may_aggregate) {
        if (const std::string_view construct = non_incremental_construct(op); !construct.empty())
            return not_incremental(construct);
        if (op.kind == LogicalKind::kAggregate && !may_aggregate)
            return not_incremental("an aggregate below a join, a union or another aggregate");
        if (op.kind == LogicalKind::kScan) TRY(add_source(op.as<LogicalScan>()));
        for (const Expr* expr : needed_expressions(op)) TRY(check_expression(*expr));
        if (op.kind == LogicalKind::kSetOperation) {
            const auto& append = op.as<LogicalSetOperation>();
            for (const std::vector<ColumnId>& input : append.inputs)
                for (std::size_t i = 0; i < input.size(); ++i)
                    if (needed_.contains(append.columns[i].id)) needed_.insert(input[i]);
        }
        may_aggregate &= op.kind == LogicalKind::kProject || op.kind == LogicalKind::kFilter;
        int tables = op.children.empty() ? 1 : 0;
        for (const LogicalPtr& child : op.children) {
            const int below = TRY(check(*child, may_aggregate));
            tables = op.kind == LogicalKind::kJoin ? tables + below : std::max(tables, below);
        }
        return tables;
    }

  private:
    std::vector<const Expr*> needed_expressions(const LogicalOp& op) const {
        std::vector<const Expr*> exprs;
        if (op.kind == LogicalKind::kProject) {
            for (const ProjectItem& item : op.as<LogicalProject>().items)
                if (needed_.contains(item.column.id)) exprs.push_back(item.expr.get());
        } else if (op.kind != LogicalKind::kScan) {
            for_each_expr(op, [&](const Expr& expr) { exprs.push_back(&expr); });
        }
        return exprs;
    }

    Status check_expression(const Expr& expr) {
        if (contains_kind(expr, ExprKind::kSubquery))
            return not_incremental("a subquery in an expression");
        collect_columns(expr, needed_);
        const Expr* fault = nullptr;
        walk(expr, [&](const Expr& node) {
            if (is_immutable_node(node)) return;
            if (depends_only_on_time_zone(node))
                query_.uses_time_zone = true;
            else
                fault = &node;
        });
        if (!fault) return {};
        if (fault->kind != ExprKind::kFunction)
            return not_incremental("a cast or comparison that is not immutable");
        return not_incremental(fmt::format("the function {}, which is not immutable",
                                           fault->call().function->signature.name));
    }

    Status add_source(const LogicalScan& scan) {
        IncrementalQuery::Source& source = query_.sources[scan.table->oid];
        source.table = scan.table;
        for (const ScanColumn& column : scan.columns) {
            if (!needed_.contains(column.id)) continue;
            if (column.number <= 0) return not_incremental("the system column " + column.name);
            source.columns.insert(column.number);
        }
        return {};
    }

    IncrementalQuery& query_;
    std::set<ColumnId> needed_;  // the columns that the operators above read
};

}  // namespace

Error not_incremental(std::string_view construct) {
    return error(SqlState::kFeatureNotSupported, "an incremental materialized view cannot use {}",
                 construct);
}

Status check_incremental_plan(const LogicalOp& plan, IncrementalQuery& query) {
    // A change to n joined tables needs 2^n - 1 delta plans.
    constexpr int kMaxJoinedTables = 8;
    constexpr std::size_t kMaxDepth = 200;
    if (deeper_than(plan, kMaxDepth)) return stack_depth_exceeded();
    if (TRY(IncrementalChecker(plan, query).check(plan, true)) <= kMaxJoinedTables) return {};
    return not_incremental(fmt::format("a join of more than {} tables", kMaxJoinedTables));
}

}  // namespace aerolith
