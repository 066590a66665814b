#include "functions/registry.h"
#include "planner/logical/make.h"
#include "planner/rules/stored_forms.h"
#include "types/large_value.h"

/// A value does not record how it was stored; its reference does. So in
///   SELECT pg_column_compression(body) FROM f
/// the scan returns the stored form of `body` as another column, which is decoded instead. The rule
/// cannot apply to `body || ''` or to the result of an aggregate: these are never compressed.
namespace aerolith {
namespace {

bool is_compression_call(const Expr& expr) {
    return is_call_of(expr, kColumnCompressionFunction) && !expr.call().function->routine &&
           expr.children[0]->kind == ExprKind::kColumn;
}

}  // namespace

void expose_compression(LogicalPtr& root, RuleContext& context) {
    for (LogicalPtr& child : root->children) expose_compression(child, context);
    std::vector<Expr*> calls;
    for_each_node(*root, [&](const Expr& node) {
        if (is_compression_call(node)) calls.push_back(const_cast<Expr*>(&node));
    });
    for (Expr* call : calls) {
        const auto leave_unread = [](LogicalScan& scan, const ScanColumn&, ColumnId stored) {
            return scan.unread.insert(stored).second;
        };
        const std::optional<OutputColumn> stored =
            StoredForms(context, leave_unread).add_below(*root, call->children[0]->column());
        if (!stored) continue;
        call->children[0] = make_column(*stored);
        call->get<FunctionCall>().function =
            Registry::instance().scalar(kStoredCompressionFunction);
    }
}

}  // namespace aerolith
