#include "planner/logical/unread_columns.h"
#include "planner/rules/rule.h"
#include "types/large_value.h"

/// UPDATE, DELETE and MERGE carry a large value that they do not need as its reference:
///   UPDATE f SET hits = hits + 1 WHERE id = 1
/// does not read f.body. With `AND body LIKE 'a%'` or `RETURNING body`, the scan has to read it.
namespace aerolith {
namespace {

/// Follows one column of a change's old rows down to the scans that produce it.
class ColumnOrigins {
  public:
    explicit ColumnOrigins(const RequiredValues& needs) : needs_(needs) {}

    /// Returns false if an operator or a table on the way needs the value.
    bool find(LogicalOp& op, ColumnId id) {
        switch (op.kind) {
            case LogicalKind::kScan:
                return find_in_scan(op.as<LogicalScan>(), id);
            case LogicalKind::kProject:
                return find_in_project(op.as<LogicalProject>(), id);
            case LogicalKind::kSetOperation:
                return find_in_append(op.as<LogicalSetOperation>(), id);
            case LogicalKind::kFilter:
            case LogicalKind::kJoin:
                return count_readers(op, id) == 0 && find_in_children(op, id);
            default:
                return false;
        }
    }

    /// Makes the scans that were found return references.
    void leave_unread() {
        for (const auto& [scan, id] : scans_) scan->unread.insert(id);
    }

  private:
    static std::size_t count_readers(const LogicalOp& op, ColumnId id) {
        std::size_t readers = 0;
        for_each_expr(op, [&](const Expr& expr) { readers += columns_read_by(expr).count(id); });
        return readers;
    }

    bool find_in_scan(LogicalScan& scan, ColumnId id) {
        const auto column = std::ranges::find(scan.columns, id, &ScanColumn::id);
        if (column == scan.columns.end() || needs_.by_table(*scan.table, *column, &scan))
            return false;
        scans_.emplace_back(&scan, id);
        return true;
    }

    bool find_in_project(LogicalProject& project, ColumnId id) {
        for (const ProjectItem& item : project.items) {
            if (item.column.id != id) continue;
            if (item.expr->kind != ExprKind::kColumn) return item.expr->is_null_constant();
            return count_readers(project, item.expr->column()) == 1 &&
                   find_in_children(project, item.expr->column());
        }
        return false;
    }

    bool find_in_append(LogicalSetOperation& append, ColumnId id) {
        const auto column = std::ranges::find(append.columns, id, &OutputColumn::id);
        if (!append.is_append() || column == append.columns.end()) return false;
        for (std::size_t arm = 0; arm < append.children.size(); ++arm) {
            const std::vector<ColumnId>& inputs = append.inputs[arm];
            const ColumnId input = inputs.begin()[column - append.columns.begin()];
            if (std::ranges::count(inputs, input) > 1 || !find(append.child(arm), input))
                return false;
        }
        return true;
    }

    bool find_in_children(LogicalOp& op, ColumnId id) {
        bool is_found = false;
        for (LogicalPtr& child : op.children) {
            const bool produces = std::ranges::count(output_columns(*child), id) > 0;
            if (produces ? !find(*child, id) : free_columns(*child).contains(id)) return false;
            is_found |= produces;
        }
        return is_found;
    }

    const RequiredValues& needs_;
    std::vector<std::pair<LogicalScan*, ColumnId>> scans_;
};

void skip_in_change(LogicalModify& change, RowMark& mark,
                    std::span<const std::shared_ptr<const LogicalMerge>> members = {}) {
    std::map<ColumnId, std::string> candidates;
    const auto add_candidates = [&](const RowMark& of) {
        for (const ScanColumn& column : of.columns)
            if (of.table->overflow != 0 && column.number > 0 && may_be_large(column.type))
                candidates.emplace(column.id, of.table->column(column.number).name);
    };
    add_candidates(mark);
    for (const auto& member : members) add_candidates(member->mark);
    if (candidates.empty()) return;
    RequiredValues needs(change);
    for (const auto& member : members) needs.add_table(*member);
    for (const auto& [id, name] : candidates) {
        ColumnOrigins origins(needs);
        if (needs.by_expressions(name, id) || !origins.find(change.child(), id)) continue;
        origins.leave_unread();
        mark.unread.insert(id);
    }
}

}  // namespace

void skip_large_values(LogicalPtr& root, RuleContext& context) {
    if (root->kind == LogicalKind::kUpdate) {
        auto& update = root->as<LogicalUpdate>();
        skip_in_change(update, update.mark);
    } else if (root->kind == LogicalKind::kDelete) {
        auto& erase = root->as<LogicalDelete>();
        skip_in_change(erase, erase.mark);
    } else if (root->kind == LogicalKind::kMerge) {
        auto& merge = root->as<LogicalMerge>();
        skip_in_change(merge, merge.mark, merge.members);
    }
    for (LogicalPtr& child : root->children) skip_large_values(child, context);
}

}  // namespace aerolith
