#include "planner/bind/masks/column_masker.h"

#include "catalog/system_columns.h"
#include "common/stack_depth.h"
#include "functions/registry.h"
#include "functions/text/masking.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/masks/mask_value.h"
#include "planner/bind/masks/masked_writes.h"
#include "planner/bind/masks/row_inputs.h"
#include "planner/bind/masks/row_receivers.h"
#include "planner/bind/masks/search_paths.h"
#include "planner/logical/make.h"
#include "runtime/stack_depth.h"

namespace aerolith {
namespace {

/// Marks a column reference that read_stored() has exempted. A stored expression has no location in the statement, and
/// a copy of the reference that loses the mark is masked.
constexpr int kStoredValueLocation = INT32_MIN;

/// Returns the expressions of `op` that keep the stored values: the table's constraints and generated columns, and
/// columns that a projection passes on under the same id.
std::set<const Expr*> unmasked_expressions(const LogicalOp& op) {
    std::set<const Expr*> found;
    if (op.kind == LogicalKind::kProject)
        for (const ProjectItem& item : op.as<LogicalProject>().items)
            if (item.expr->kind == ExprKind::kColumn && item.expr->column() == item.column.id)
                found.insert(item.expr.get());
    if (!is_modify(op.kind)) return found;
    const auto& change = op.as<LogicalModify>();
    for (const AssignmentTarget& column : change.generated) found.insert(column.expr.get());
    for (const RowCheck& check : change.checks)
        if (check.kind == RowCheck::Kind::kConstraint || check.kind == RowCheck::Kind::kNotNull ||
            check.kind == RowCheck::Kind::kPartition)
            found.insert(check.condition.get());
    return found;
}

/// Keeps masked values from affecting the estimates of a scan, or the order of its rows through an index.
void hide_masked_access_paths(LogicalScan& scan, const MaskedColumns& masks,
                              const BindEnvironment& environment) {
    if (masks.empty()) return;
    const auto table = std::make_shared<RelationDescriptor>(*scan.table);
    for (IndexDescriptor& index : table->indexes)
        index.too_new |= first_masked(RowInputs(*table, environment).of(index), masks) != 0;
    scan.table = table;
    if (!scan.statistics) return;
    const auto statistics = std::make_shared<TableStatistics>();
    statistics->rows = scan.statistics->rows;
    statistics->bytes = scan.statistics->bytes;
    for (const auto& column : scan.statistics->columns)
        if (!masks.contains(column.first)) statistics->columns.insert(column);
    scan.statistics = statistics;
}

ExprPtr with_concealed_errors(ExprPtr value, std::string_view subject) {
    if (reads_no_columns(*value)) return value;
    const Type type = value->type;
    ExprPtr name = make_constant(Value::of<std::string_view>({type_oid::kText}, subject));
    ExprPtr call =
        make_expr(ExprKind::kFunction, type, expr_list(std::move(value), std::move(name)));
    call->payload.emplace<FunctionCall>().function =
        Registry::instance().scalar(kMaskedValueFunction);
    return call;
}

}  // namespace

MaskedColumns ColumnMasker::masks_of(const RelationDescriptor& table) const {
    if (!table.has_rows() || !context_.uses.is_executable()) return {};
    // The exemption of generated SQL does not extend to the rules and policies that it runs.
    if (context_.uses.is_constrained(table) && !context_.symbols.is_replaying()) return {};
    const BindEnvironment& environment = context_.environment;
    const AccessChecker authority(environment.catalog, environment.database_oid);
    const std::array direct{environment.role, context_.uses.reader()};
    if (outer_readers_.empty()) return masked_columns(table, direct, authority);
    std::vector<Oid> readers = outer_readers_;
    readers.insert(readers.end(), direct.begin(), direct.end());
    return masked_columns(table, readers, authority);
}

void ColumnMasker::keep_reader() {
    if (context_.uses.reader() != context_.environment.role)
        outer_readers_.push_back(context_.uses.reader());
}

void ColumnMasker::record(Row row) {
    std::vector<Oid> readers = outer_readers_;
    readers.push_back(context_.environment.role);
    readers.push_back(context_.uses.reader());
    for (const Oid reader : readers)
        if (std::ranges::count(masked_readers_, reader) == 0) masked_readers_.push_back(reader);
    const auto shared = std::make_shared<const Row>(std::move(row));
    for (const ScanColumn& column : shared->columns)
        if (shared->masks.contains(column.number)) rows_.try_emplace(column.id, shared);
}

void ColumnMasker::add_scan(const ScopeTable& table) {
    MaskedColumns masks = masks_of(*table.relation);
    if (masks.empty()) return;
    if (std::ranges::count(table.stored_columns(), kTableOidColumn, &ScanColumn::number) == 0) {
        const ColumnId id = context_.new_column();
        table.scan->columns.push_back({kTableOidColumn, id, "tableoid", {type_oid::kOid}});
        context_.uses.remember_source(id, table.source, kTableOidColumn);
    }
    record({table.relation, table.stored_columns(), std::move(masks)});
}

Status ColumnMasker::add_change(const LogicalModify& change, const ScopeTable* target) {
    const MaskedColumns masks = masks_of(*change.table);
    if (masks.empty()) return {};
    record({change.table, change.row, masks});
    record({change.table, change.returning.existing, masks});
    return check_masked_change(context_, change, target ? target->stored_columns() : change.row);
}

Status ColumnMasker::read_stored(ExprPtr& expr, const BoundTree& policy,
                                 const std::vector<ScanColumn>& row) const {
    if (rows_.empty()) return {};
    const ScanColumn* masked = nullptr;
    // Each conjunct is concealed separately, so that those on other columns can still use an index.
    const std::function<void(ExprPtr&)> expose = [&](ExprPtr& condition) {
        if (condition->kind == ExprKind::kAnd) {
            std::ranges::for_each(condition->children, expose);
            return;
        }
        const ScanColumn* found = nullptr;
        LogicalFilter holder;
        holder.conditions.push_back(std::move(condition));
        rewrite_nodes(holder, ExprKind::kColumn, [&](ExprPtr& read) {
            const auto column = std::ranges::find(row, read->column(), &ScanColumn::id);
            if (column == row.end() || !contains(column->id)) return;
            read->location = kStoredValueLocation;
            masked = found = &*column;
        });
        condition = std::move(holder.conditions[0]);
        if (found)
            condition = with_concealed_errors(
                std::move(condition), "a row policy of table " + rows_.at(found->id)->table->name);
    };
    expose(expr);
    if (!masked) return {};
    return require_fixed_paths(policy.uses, *rows_.at(masked->id)->table, masked->number,
                               context_.environment);
}

Result<ExprPtr> ColumnMasker::bind_value(ColumnId id, Type type) {
    const Row& row = *rows_.at(id);
    const ScanColumn& column = *std::ranges::find(row.columns, id, &ScanColumn::id);
    if (TRY(context_.environment.eval.setting("row_security", true)) != "on")
        return error(SqlState::kInsufficientPrivilege,
                     "query would be affected by the mask of column \"{}\" of table \"{}\"",
                     column.name, row.table->name)
            .hint(
                "Use the table's owner or a role with BYPASSRLS, or set row_security to on to read "
                "masked values.");
    const StoredTree& mask = row.masks.at(column.number);
    if (!mask) return make_constant(Value::null(type));
    TRY(require_trusted_schemas(mask->uses, *row.table, column.number, context_.environment));
    TRY(pass_to_policy(context_, *row.table, *mask));
    ExprPtr value = TRY(bind_mask_value(context_, *mask, *row.table, row.columns, type));
    value = with_concealed_errors(
        std::move(value), fmt::format("the mask of column {}.{}", row.table->name, column.name));
    if (!nullable_.contains(id)) return value;
    return if_row_exists(std::move(value), type, row.columns);
}

Status ColumnMasker::apply_to_node(ExprPtr& node) {
    if (node->kind == ExprKind::kSubquery) {
        std::shared_ptr<LogicalOp>& plan = node->get<SubqueryCall>().plan;
        plan = plan->clone();
        return apply_to_tree(*plan);
    }
    if (node->kind != ExprKind::kColumn || !contains(node->column())) return {};
    if (node->location == kStoredValueLocation)
        node->location = -1;
    else
        node = TRY(bind_value(node->column(), node->type));
    return {};
}

Status ColumnMasker::apply_to_tree(LogicalOp& op) {
    TRY(check_stack_depth());
    for (const LogicalPtr& child : op.children) TRY(apply_to_tree(*child));
    if (op.kind == LogicalKind::kScan) {
        auto& scan = op.as<LogicalScan>();
        const AccessChecker authority(context_.environment.catalog,
                                      context_.environment.database_oid);
        const MaskedColumns masks = masked_columns(*scan.table, masked_readers_, authority);
        // DDL rejects this, but two concurrent statements can each change one table of a hierarchy.
        TRY(check_masked_placement(*scan.table, masks, context_.environment));
        hide_masked_access_paths(scan, masks, context_.environment);
    }
    const std::set<const Expr*> unmasked = unmasked_expressions(op);
    Status status;
    for_each_expr(op, [&](ExprPtr& expr) {
        if (unmasked.contains(expr.get())) return;
        rewrite(expr, [&](ExprPtr& node) {
            if (status.ok()) status = apply_to_node(node);
        });
    });
    return status;
}

Status ColumnMasker::apply(LogicalOp& plan) {
    TRY(pass_written_rows(context_));
    TRY(check_masked_observers(context_));
    if (rows_.empty()) return {};
    if (deeper_than(plan, kMaxPlanDepth)) return stack_depth_exceeded();
    collect_null_extended(plan, nullable_);
    return apply_to_tree(plan);
}

}  // namespace aerolith
