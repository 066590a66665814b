#include "planner/logical/comparisons.h"
#include "planner/logical/graph_search.h"
#include "planner/logical/make.h"
#include "planner/logical/operators.h"
#include "planner/physical/key_bounds.h"
#include "planner/rules/rule.h"
#include "types/large_value.h"

/// Removes columns that are never read, so they are not fetched or computed. Volatile select-list items stay:
///   SELECT a FROM (SELECT a, nextval('s') FROM t) x
/// must advance the sequence, as PostgreSQL does for a subquery it cannot flatten.
/// Also skips the unread parts of large values, and removes a LEFT JOIN on a unique key whose right side is never
/// read.
namespace aerolith {
namespace {

/// Returns true if `op` is known to produce at most one row for each combination of non-NULL values in `columns`. False
/// means unknown.
bool is_unique_on(const LogicalOp& op, const std::set<ColumnId>& columns) {
    const auto is_given = [&](const ExprPtr& key) {
        return key->kind == ExprKind::kColumn && columns.contains(key->column());
    };
    switch (op.kind) {
        case LogicalKind::kScan: {
            const auto& scan = op.as<LogicalScan>();
            std::set<std::int16_t> numbers;
            for (const ScanColumn& column : scan.columns)
                if (columns.contains(column.id)) numbers.insert(column.number);
            return includes_unique_key(*scan.table, numbers);
        }
        case LogicalKind::kProject: {
            std::set<ColumnId> below;
            for (const ProjectItem& item : op.as<LogicalProject>().items)
                if (item.expr->kind == ExprKind::kColumn && columns.contains(item.column.id))
                    below.insert(item.expr->column());
            return is_unique_on(op.child(), below);
        }
        case LogicalKind::kAggregate: {
            const auto& aggregate = op.as<LogicalAggregate>();
            return aggregate.grouping_sets.empty() &&
                   std::ranges::all_of(aggregate.groups, [&](const ProjectItem& group) {
                       return columns.contains(group.column.id);
                   });
        }
        case LogicalKind::kDistinct:
            return std::ranges::all_of(op.as<LogicalDistinct>().keys, is_given);
        case LogicalKind::kLimit:
            if (const auto& limit = op.as<LogicalLimit>();
                limit.limit && limit.limit->is_non_null_constant() &&
                limit.limit->value().as<std::int64_t>() == 1 && !limit.with_ties)
                return true;
            [[fallthrough]];
        case LogicalKind::kFilter:
        case LogicalKind::kSort:
            return is_unique_on(op.child(), columns);
        default:
            return false;
    }
}

struct Needed {
    std::set<ColumnId> whole;
    std::map<ColumnId, std::vector<DocumentPath>> parts = {};

    static Needed all_of(const std::vector<ColumnId>& ids) { return {{ids.begin(), ids.end()}}; }
    bool contains(ColumnId id) const { return whole.contains(id) || parts.contains(id); }
    void insert(ColumnId id) { whole.insert(id); }
    /// Requires of column `id` whatever `above` requires of the column `becomes`, which is a copy of it.
    void pass_on(ColumnId id, const Needed& above, ColumnId becomes) {
        if (above.whole.contains(becomes) || !above.parts.contains(becomes)) return insert(id);
        const std::vector<DocumentPath> paths = above.parts.at(becomes);
        std::ranges::copy(paths, std::back_inserter(parts[id]));
    }
    /// Makes the operands of all paths read the columns of which their present ones are copies.
    void rename_operands(const std::map<ColumnId, ColumnId>& sources) {
        for (auto& [id, paths] : parts)
            for (DocumentPath& path : paths)
                for (DocumentStep& step : path) {
                    if (!contains_kind(*step.operand, ExprKind::kColumn)) continue;
                    ExprPtr operand = step.operand->clone();
                    rewrite(operand, [&](ExprPtr& node) {
                        if (node->kind == ExprKind::kColumn && sources.contains(node->column()))
                            node = make_column(sources.at(node->column()), node->type);
                    });
                    step.operand = std::move(operand);
                }
    }
};

void need(const Expr& expr, Needed& needed) {
    std::optional<DocumentUse> use = document_use(expr);
    if (use || (use = large_value_use(expr))) {
        for (const DocumentStep& step : use->path) need(*step.operand, needed);
        needed.parts[use->column].push_back(std::move(use->path));
        for (const Expr* other : use->others) need(*other, needed);
        return;
    }
    const auto* aggregate = std::get_if<AggregateCall>(&expr.payload);
    if (expr.kind == ExprKind::kColumn || std::holds_alternative<SubqueryCall>(expr.payload) ||
        std::holds_alternative<WindowCall>(expr.payload) ||
        (aggregate && !aggregate->order.empty()))
        return collect_columns(expr, needed.whole);
    if (aggregate && aggregate->filter) need(*aggregate->filter, needed);
    for (const ExprPtr& child : expr.children)
        if (child) need(*child, needed);
}

void prune_scan(LogicalScan& scan, Needed& needed) {
    std::erase_if(scan.parts, [&](const auto& entry) {
        const DocumentPath& path = entry.second[0];
        return path.empty() || path[0].kind < DocumentStep::Kind::kReference ||
               !needed.contains(entry.first);
    });
    for (const auto& [id, paths] : scan.parts) needed.whole.merge(operand_columns(paths));
    std::erase_if(scan.columns, [&](const ScanColumn& c) { return !needed.contains(c.id); });
    for (const ScanColumn& column : scan.columns)
        if (scan.table->overflow != 0 && !needed.whole.contains(column.id))
            scan.parts.emplace(column.id, needed.parts.at(column.id));
}

/// Ends each path before its first operand that the scan cannot evaluate: one from another row, or one from a row that may
/// be hidden, whose values the work of the read would reveal.
void shorten_paths(LogicalOp& op, bool hides_rows) {
    for (LogicalPtr& child : op.children) shorten_paths(*child, hides_rows);
    if (op.kind != LogicalKind::kScan) return;
    auto& scan = op.as<LogicalScan>();
    const auto is_known = [&](const DocumentStep& step) {
        return std::ranges::all_of(columns_read_by(*step.operand), [&](ColumnId id) {
            return !hides_rows && std::ranges::count(scan.columns, id, &ScanColumn::id) > 0;
        });
    };
    for (auto& [id, paths] : scan.parts)
        for (DocumentPath& path : paths)
            // The two steps of a slice belong together.
            if (const auto end = std::ranges::find_if_not(path, is_known); end != path.end())
                path.erase(path[0].kind == DocumentStep::Kind::kMember ? end : path.begin(),
                           path.end());
    std::erase_if(scan.parts, [](const auto& entry) {
        return std::ranges::any_of(entry.second, &DocumentPath::empty);
    });
}

void note_filter_columns(LogicalScan& scan, const Needed& above_filter) {
    scan.filter_columns.clear();
    for (const ScanColumn& column : scan.columns)
        if (!scan.index_expressions.empty() && !above_filter.contains(column.id))
            scan.filter_columns.insert(column.id);
}

void prune(LogicalPtr& plan, Needed needed);

void prune_project(LogicalProject& project, Needed& needed) {
    std::erase_if(project.items, [&](const ProjectItem& item) {
        return !needed.contains(item.column.id) && !is_volatile(*item.expr);
    });
    std::map<ColumnId, ColumnId> sources;
    for (const ProjectItem& item : project.items)
        if (!needed.parts.empty() && item.expr->kind == ExprKind::kColumn)
            sources[item.column.id] = item.expr->column();
    needed.rename_operands(sources);
    for (const ProjectItem& item : project.items) {
        if (item.expr->kind == ExprKind::kColumn)
            needed.pass_on(item.expr->column(), needed, item.column.id);
        else
            need(*item.expr, needed);
    }
}

void prune_append(LogicalSetOperation& append, const Needed& needed) {
    for (auto i = std::ssize(append.columns); i-- > 0;) {
        if (needed.contains(append.columns.begin()[i].id)) continue;
        append.columns.erase(append.columns.begin() + i);
        for (std::vector<ColumnId>& inputs : append.inputs) inputs.erase(inputs.begin() + i);
    }
}

void need_mark(const RowMark& mark, Needed& needed) {
    needed.insert(mark.row_key);
    for (const ScanColumn& column : mark.columns) needed.insert(column.id);
}

/// Locking a row does not read its large values.
void prune_marks(LogicalLockRows& lock, Needed& needed) {
    for (const ExprPtr& condition : lock.recheck) need(*condition, needed);
    for (RowMark& mark : lock.marks)
        std::erase_if(mark.columns, [&](const ScanColumn& column) {
            return !needed.contains(column.id) && may_be_large(column.type);
        });
    for (const RowMark& mark : lock.marks) need_mark(mark, needed);
}

/// Returns whether the join is a LEFT JOIN that matches at most one right row, none of whose columns is read.
bool is_useless_join(const LogicalOp& op, const Needed& needed) {
    if (op.kind != LogicalKind::kJoin) return false;
    const auto& join = op.as<LogicalJoin>();
    const LogicalOp& right = join.child(1);
    if (join.join != JoinKind::kLeft) return false;
    std::vector<ScanColumn> columns;
    for (const OutputColumn& column : typed_output_columns(right)) {
        if (needed.contains(column.id)) return false;
        columns.push_back({.id = column.id, .type = column.type});
    }
    const ConditionList conditions = condition_list(join.conditions);
    std::set<ColumnId> fixed;
    for (const ScanColumn& column : columns) {
        const ExprPtr key = make_column(column.id, column.type);
        for (const KeyBound& bound :
             key_bounds(columns, conditions, {.type = column.type, .expr = key.get()}))
            if (bound.kind == KeyBound::Kind::kEqual) fixed.insert(column.id);
    }
    return is_unique_on(right, fixed) && is_repeatable(right);
}

void prune(LogicalPtr& plan, Needed needed) {
    while (is_useless_join(*plan, needed)) plan = LogicalPtr(std::move(plan->children[0]));
    LogicalOp& op = *plan;
    switch (op.kind) {
        case LogicalKind::kScan:
            return prune_scan(op.as<LogicalScan>(), needed);
        case LogicalKind::kVirtualScan:
            std::erase_if(op.as<LogicalVirtualScan>().columns,
                          [&](const ScanColumn& c) { return !needed.contains(c.id); });
            return;
        case LogicalKind::kProject:
            prune_project(op.as<LogicalProject>(), needed);
            for (LogicalPtr& child : op.children) prune(child, needed);
            return;
        case LogicalKind::kAggregate:
            std::erase_if(op.as<LogicalAggregate>().aggregates, [&](const AggregateItem& item) {
                return !needed.contains(item.column.id);
            });
            break;
        case LogicalKind::kSetOperation: {
            // Except in UNION ALL, whole rows are compared, so every column is needed.
            auto& set = op.as<LogicalSetOperation>();
            if (set.is_append()) prune_append(set, needed);
            for (std::size_t i = 0; i < op.children.size(); ++i) {
                Needed of_arm = set.is_append() ? Needed() : Needed::all_of(set.inputs[i]);
                std::map<ColumnId, ColumnId> sources;
                for (std::size_t at = 0; set.is_append() && at < set.columns.size(); ++at) {
                    of_arm.pass_on(set.inputs[i][at], needed, set.columns[at].id);
                    if (!needed.parts.empty()) sources[set.columns[at].id] = set.inputs[i][at];
                }
                of_arm.rename_operands(sources);
                prune(op.children[i], std::move(of_arm));
            }
            return;
        }
        case LogicalKind::kWindow:
            std::erase_if(op.as<LogicalWindow>().calls, [&](const AggregateItem& item) {
                return !needed.contains(item.column.id);
            });
            break;
        case LogicalKind::kRecursive: {
            auto& recursive = op.as<LogicalRecursive>();
            for (std::size_t i = 0; i < 2; ++i)
                prune(op.children[i], Needed::all_of(recursive.inputs[i]));
            return;
        }
        case LogicalKind::kGraphSearch: {
            const auto& inputs = op.as<LogicalGraphSearch>().inputs;
            for (std::size_t i = 1; i < op.children.size(); ++i)
                prune(op.children[i], Needed::all_of(inputs[i]));
            for (const ColumnId id : inputs[0]) needed.insert(id);
            return prune(op.children[0], std::move(needed));
        }
        case LogicalKind::kCte: {
            const auto& cte = op.as<LogicalCte>();
            prune(op.children[0], Needed::all_of(cte.columns));
            prune(op.children[1], std::move(needed));
            return;
        }
        case LogicalKind::kFilter:
            if (op.child().kind == LogicalKind::kScan)
                note_filter_columns(op.child().as<LogicalScan>(), needed);
            break;
        case LogicalKind::kLockRows:
            prune_marks(op.as<LogicalLockRows>(), needed);
            break;
        case LogicalKind::kUpdate:
            need_mark(op.as<LogicalUpdate>().mark, needed);
            break;
        case LogicalKind::kDelete:
            need_mark(op.as<LogicalDelete>().mark, needed);
            break;
        case LogicalKind::kMerge:
            need_mark(op.as<LogicalMerge>().mark, needed);
            for (const auto& member : op.as<LogicalMerge>().members)
                need_mark(member->mark, needed);
            break;
        default:
            break;
    }
    for_each_expr(static_cast<const LogicalOp&>(op), [&](const Expr& expr) { need(expr, needed); });
    if (op.kind == LogicalKind::kJoin && op.as<LogicalJoin>().lateral) {
        for (ColumnId id : free_columns(op.child(1))) needed.insert(id);
    }
    if (op.kind == LogicalKind::kJoin) {
        std::set<ColumnId>& ids = op.as<LogicalJoin>().needed.emplace(needed.whole);
        for (const auto& [id, paths] : needed.parts) ids.insert(id);
    }
    for (LogicalPtr& child : op.children) prune(child, needed);
}

}  // namespace

void prune_columns(LogicalPtr& root, RuleContext& context) {
    prune(root, Needed::all_of(output_columns(*root)));
    shorten_paths(*root, context.hides_rows);
}

}  // namespace aerolith
