#include "functions/registry.h"
#include "planner/logical/comparisons.h"
#include "planner/rules/rule.h"

/// Reads the audit log through its index if a condition selects one object. The records must not be numbered first:
///   SELECT ordinality FROM aerolith.audit_records() WITH ORDINALITY WHERE object_id = 16384
namespace aerolith {
namespace {

/// Returns the value with which `condition` equates the OID column `object`, or nullptr.
const Expr* equated_audit_object(const Expr& condition, ColumnId object) {
    if (!is_equality_call(condition)) return nullptr;
    for (std::size_t side = 0; side < 2; ++side) {
        const Expr& column = strip_relabels(*condition.children[side]);
        const Expr& value = *condition.children[1 - side];
        if (column.kind == ExprKind::kColumn && column.column() == object &&
            value.type.oid == type_oid::kOid && reads_no_columns(value) && is_movable(value) &&
            !contains_kind(value, ExprKind::kSubquery))
            return &value;
    }
    return nullptr;
}

}  // namespace

void index_audit_log(LogicalPtr& root, RuleContext& context) {
    constexpr Oid kAuditRecordsFunction = 15740;
    constexpr std::size_t kObjectColumn = 6;
    for (LogicalPtr& child : root->children) index_audit_log(child, context);
    if (root->kind != LogicalKind::kFilter || root->child().kind != LogicalKind::kSetFunction)
        return;
    auto& scan = root->children.front()->as<LogicalSetFunction>();
    if (scan.ordinality || scan.items.size() != 1) return;
    SetFunctionItem& call = scan.items.front();
    if (!call.function || call.function->routine ||
        call.function->spec->oid != kAuditRecordsFunction || call.columns.size() <= kObjectColumn)
        return;
    for (const ExprPtr& condition : root->as<LogicalFilter>().conditions) {
        const Expr* object = equated_audit_object(*condition, call.columns[kObjectColumn].id);
        if (!object) continue;
        call.function = Registry::instance().sets("aerolith_audit_records_of").front();
        call.arguments.push_back(object->clone());
        return;
    }
}

}  // namespace aerolith
