#include "planner/rules/foreign/ship.h"

#include <fmt/ranges.h>

#include "catalog/foreign_tables.h"
#include "planner/logical/comparisons.h"
#include "planner/logical/make.h"
#include "planner/rules/foreign/remote_query.h"
#include "types/array/array.h"

namespace aerolith {
namespace {

bool has_foreign_scan(const LogicalOp& op) {
    if (const auto* scan = op.try_as<LogicalScan>()) return scan->foreign != nullptr;
    return std::ranges::any_of(op.children,
                               [](const auto& child) { return has_foreign_scan(*child); });
}

std::string locking_clause(const RowMark& mark) {
    constexpr std::string_view kStrengths[] = {"KEY SHARE", "SHARE", "NO KEY UPDATE", "UPDATE"};
    constexpr std::string_view kWaits[] = {"", " SKIP LOCKED", " NOWAIT"};
    return fmt::format(" FOR {}{}", kStrengths[static_cast<std::size_t>(mark.strength)],
                       kWaits[static_cast<std::size_t>(mark.wait)]);
}

/// Returns whether this node need not see a row before it changes, nor anything but the row afterwards.
bool can_change_directly(const LogicalModify& change) {
    const auto is_left_to_server = [](const RowCheck& check) {
        return check.kind == RowCheck::Kind::kConstraint;
    };
    return change.foreign && change.generated.empty() && change.system.empty() &&
           !change.returning.has_versions && !captures_child_rows(change.root) &&
           std::ranges::all_of(change.checks, is_left_to_server) &&
           std::ranges::none_of(change.table->triggers, &TriggerDescriptor::each_row);
}

class ForeignShipper {
  public:
    /// The columns that the operators above read; nullopt means all.
    using Needed = std::optional<std::set<ColumnId>>;

    explicit ForeignShipper(RuleContext& context) : context_(context) {}

    void ship(LogicalPtr& plan, Needed needed) {
        if (!has_foreign_scan(*plan)) return;
        leave_locks_to_servers(plan, needed);
        if (plan->kind == LogicalKind::kLimit && ship_limit(plan, needed)) return;
        if (plan->kind == LogicalKind::kUpdate && ship_change(plan->as<LogicalUpdate>())) return;
        if (plan->kind == LogicalKind::kDelete && ship_change(plan->as<LogicalDelete>())) return;
        // A projection alone would save no transfer.
        if (plan->kind != LogicalKind::kProject) {
            RemoteQueryBuilder builder(locks_, context_.hides_rows);
            if (const std::optional<RemoteQuery> query = builder.translate(*plan))
                return replace(plan, *query, builder, std::move(needed));
        }
        if (plan->kind == LogicalKind::kScan) return read_file(plan, needed, {});
        needed = needed_below(*plan, std::move(needed));
        if (plan->kind == LogicalKind::kFilter && plan->child().kind == LogicalKind::kScan &&
            !RemoteQueryBuilder(locks_, context_.hides_rows).translate(plan->child()))
            return read_file(plan->children[0], needed, plan->as<LogicalFilter>().conditions);
        for (LogicalPtr& child : plan->children) ship(child, needed);
    }

  private:
    /// The other server locks the rows as it reads them, so their keys are not needed. A remote view has none.
    void leave_locks_to_servers(LogicalPtr& plan, Needed& needed) {
        if (plan->kind != LogicalKind::kLockRows) return;
        std::vector<RowMark>& marks = plan->as<LogicalLockRows>().marks;
        const auto is_foreign = [](const RowMark& mark) {
            return mark.table->server != kInvalidOid;
        };
        for (const RowMark& mark : marks) {
            if (!is_foreign(mark)) continue;
            if (!needed) needed = output_column_set(*plan);
            needed->erase(mark.row_key);
            // Different clauses for one table get the default, which is the strongest.
            const auto [known, is_new] = locks_.try_emplace(mark.table->oid, locking_clause(mark));
            if (known->second != locking_clause(mark)) known->second = " FOR UPDATE";
        }
        std::erase_if(marks, is_foreign);
        if (marks.empty()) plan = LogicalPtr(std::move(plan->children[0]));
    }

    /// Also removes the unneeded items of a projection, such as the key of a row that only the other server locks.
    static Needed needed_below(LogicalOp& op, Needed needed) {
        using enum LogicalKind;
        if (op.kind == kProject && needed)
            std::erase_if(op.as<LogicalProject>().items, [&](const ProjectItem& item) {
                return !needed->contains(item.column.id) && !is_volatile(*item.expr);
            });
        if (op.kind == kProject || op.kind == kAggregate)
            needed.emplace();
        else if (op.kind != kFilter && op.kind != kSort && op.kind != kLimit && op.kind != kJoin &&
                 op.kind != kLockRows)
            return std::nullopt;
        if (!needed) return needed;
        for_each_expr(std::as_const(op), [&](const Expr& expr) { collect_columns(expr, *needed); });
        if (const auto* lock = op.try_as<LogicalLockRows>()) {
            for (const RowMark& mark : lock->marks) {
                needed->insert(mark.row_key);
                for (const ScanColumn& column : mark.columns) needed->insert(column.id);
            }
        }
        if (op.kind == kJoin) needed->merge(free_columns(op.child(1)));
        return needed;
    }

    /// Returns a call that yields `columns`, or an unused column if there are none.
    LogicalPtr call(const LogicalScan& scan, const ForeignCall& request,
                    std::vector<ExprPtr> parameters, std::vector<OutputColumn> columns) {
        auto rows = std::make_unique<LogicalSetFunction>();
        rows->alias = scan.alias;
        SetFunctionItem& item = rows->items.emplace_back();
        item.function = &foreign_scan_routine().set;
        item.is_defined = true;
        for (Value& value : request.arguments())
            item.arguments.push_back(make_constant(std::move(value)));
        std::ranges::move(parameters, std::back_inserter(item.arguments));
        if (columns.empty()) columns.push_back(context_.new_column({type_oid::kText}));
        item.columns = std::move(columns);
        return rows;
    }

    LogicalPtr call(const RemoteQuery& query, RemoteQueryBuilder& builder, bool writes,
                    std::string_view sql, std::vector<OutputColumn> columns) {
        const LogicalScan& scan = *query.scan;
        std::vector<ExprPtr> parameters;
        const ForeignCall request{scan.table->server, scan.table->oid, scan.foreign->role, writes,
                                  builder.printer().finish(sql, parameters)};
        return call(scan, request, std::move(parameters), std::move(columns));
    }

    void replace(LogicalPtr& plan, const RemoteQuery& query, RemoteQueryBuilder& builder,
                 Needed needed) {
        std::vector<ExprPtr> conditions;
        for (const Expr* condition : query.local_conditions) {
            conditions.push_back(condition->clone());
            if (needed) collect_columns(*condition, *needed);
        }
        std::vector<OutputColumn> columns = typed_output_columns(*plan);
        std::erase_if(columns,
                      [&](const auto& each) { return needed && !needed->contains(each.id); });
        std::vector<std::string> items;
        for (const OutputColumn& column : columns) items.push_back(query.columns.at(column.id));
        LogicalPtr rows = call(query, builder, false, query.select(items), std::move(columns));
        if (!conditions.empty()) {
            rows = filter_above(std::move(rows), std::move(conditions));
            rows->as<LogicalFilter>().is_barrier = query.has_barrier;
        }
        plan = std::move(rows);
    }

    void read_file(LogicalPtr& plan, const Needed& needed, std::span<const ExprPtr> conditions) {
        const auto& scan = plan->as<LogicalScan>();
        const RelationDescriptor& table = *scan.table;
        std::vector<OutputColumn> fields;
        std::vector<ProjectItem> items;
        for (const ColumnDescriptor& column : table.columns)
            if (!column.dropped) fields.push_back(context_.new_column(column.type, column.name));
        for (const ScanColumn& column : scan.columns)
            items.push_back(
                {{column.id, column.name, column.type},
                 column.number > 0
                     ? make_column(*std::ranges::find(fields, column.name, &OutputColumn::name))
                     : make_constant(foreign_system_value(column, table.oid))});
        std::vector<std::string> names;
        for (const ScanColumn& column : scan.columns)
            if (column.number > 0 && (!needed || needed->contains(column.id)))
                names.push_back(column.name);
        std::vector<ExprPtr> request = expr_list(make_constant(text_array(names)));
        for (const ExprPtr& condition : conditions) add_file_bound(*condition, scan, request);
        plan = project_above(
            call(scan, {table.server, table.oid}, std::move(request), std::move(fields)),
            std::move(items));
    }

    /// Moves a LIMIT, with the ORDER BY below it, into a remote query. The sort also stays, because the operators above
    /// may rely on its order.
    bool ship_limit(LogicalPtr& plan, Needed needed) {
        const auto& limit = plan->as<LogicalLimit>();
        if (limit.with_ties) return false;
        const LogicalSort* sort = nullptr;
        LogicalPtr* input = &plan->children[0];
        for (;; input = &(*input)->children[0]) {
            leave_locks_to_servers(*input, needed);
            const LogicalOp& op = **input;
            if (sort || (op.kind != LogicalKind::kProject && op.kind != LogicalKind::kSort)) break;
            if (!is_repeatable(op)) return false;
            sort = op.try_as<LogicalSort>();
            needed = needed_below(**input, std::move(needed));
        }
        RemoteQueryBuilder builder(locks_, context_.hides_rows);
        std::optional<RemoteQuery> query = builder.translate(**input);
        if (!query || !query->local_conditions.empty()) return false;
        const auto add = [&](std::string_view keyword, const std::optional<std::string>& text) {
            if (text) query->order_and_limit += fmt::format(" {} {}", keyword, *text);
            return text.has_value();
        };
        RemoteExprPrinter& printer = builder.printer();
        if ((sort && !add("ORDER BY", printer.print_order(sort->keys, query->columns))) ||
            (limit.limit && !add("LIMIT", printer.print(*limit.limit, {}))) ||
            (limit.offset && !add("OFFSET", printer.print(*limit.offset, {}))))
            return false;
        replace(*input, *query, builder, std::move(needed));
        plan = LogicalPtr(std::move(plan->children[0]));
        return true;
    }

    /// Makes the child run the whole statement. It yields the changed rows, with NULL as their keys.
    template <class Change>
    bool ship_change(Change& change) {
        if (!can_change_directly(change)) return false;
        RemoteQueryBuilder builder(locks_, context_.hides_rows);
        const std::optional<RemoteQuery> query = builder.translate(change.child());
        if (!query || !query->local_conditions.empty()) return false;
        std::string sql = "DELETE FROM " + query->from;
        if constexpr (std::is_same_v<Change, LogicalUpdate>) {
            std::vector<std::string> assignments;
            for (const auto& [number, value] : change.assignments) {
                const auto text = builder.printer().print_assigned(*value, query->columns);
                if (!text) return false;
                assignments.push_back(remote_column_name(change.table->column(number)) + " = " +
                                      *text);
            }
            sql = fmt::format("UPDATE {} SET {}", query->from, fmt::join(assignments, ", "));
        }
        sql += query->where_clause();
        const std::vector<OutputColumn> columns = typed_output_columns(change.child());
        for (std::size_t i = 0; change.returning.present && i < columns.size(); ++i) {
            sql += i == 0 ? " RETURNING " : ", ";
            sql += columns[i].id == change.mark.row_key ? "NULL" : query->columns.at(columns[i].id);
        }
        change.children[0] = call(*query, builder, true, sql, columns);
        change.recheck.clear();
        if constexpr (std::is_same_v<Change, LogicalUpdate>) change.assignments.clear();
        return true;
    }

    RuleContext& context_;
    std::map<Oid, std::string> locks_;
};

}  // namespace

bool add_file_bound(const Expr& condition, const LogicalScan& scan, std::vector<ExprPtr>& out) {
    using Kind = OperatorSpec::Kind;
    const auto* any = std::get_if<AnyAllCall>(&condition.payload);
    const auto* plain = std::get_if<FunctionCall>(&condition.payload);
    const OperatorSpec* op = any && !any->all ? any->op : plain ? plain->op : nullptr;
    if (!op || op->oid >= kFirstUserOid || op->kind < Kind::kEqual ||
        op->kind > Kind::kGreaterEqual || op->kind == Kind::kNotEqual)
        return false;
    const std::size_t side =
        plain && strip_relabels(*condition.children[0]).kind != ExprKind::kColumn;
    const Expr &tested = strip_relabels(*condition.children[side]),
               &value = *condition.children[1 - side];
    if (tested.kind != ExprKind::kColumn || !reads_no_columns(value) || !is_repeatable(value))
        return false;
    const auto column = std::ranges::find(scan.columns, tested.column(), &ScanColumn::id);
    // A relabelled value can have another order, as an integer that is compared as an oid.
    const Oid compared = condition.children[side]->type.oid;
    if (column == scan.columns.end() || column->number <= 0 || type_info(compared).is_array() ||
        (compared != column->type.oid &&
         !(compared == type_oid::kText && column->type.oid == type_oid::kVarchar)))
        return false;
    out.push_back(make_constant(Value::text(column->name)));
    out.push_back(make_constant(
        Value::int4(static_cast<std::int32_t>(side == 0 ? op->kind : mirrored(op->kind)))));
    out.push_back(value.clone());
    return true;
}

void ship_to_foreign_servers(LogicalPtr& root, RuleContext& context) {
    ForeignShipper(context).ship(root, std::nullopt);
}

}  // namespace aerolith
