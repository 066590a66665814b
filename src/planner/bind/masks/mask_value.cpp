#include "planner/bind/masks/mask_value.h"

#include "catalog/tree_codec.h"
#include "functions/text/masking.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/masks/search_paths.h"
#include "planner/bind/stored/row_system_columns.h"
#include "planner/bind/stored/stored_trees.h"
#include "planner/logical/make.h"

namespace aerolith {
namespace {

bool is_mask_call(const Expr& node) {
    return is_call_of(node, kMaskFunction);
}

Error misplaced_mask_call() {
    return Error(SqlState::kInvalidObjectDefinition,
                 "a mask must have the form USING (aerolith.mask(column, value))");
}

Status check_mask_functions(const BoundTree& mask, const Catalog& catalog) {
    const RoutinePtr routine = find_redirectable_function(mask.uses, catalog);
    if (!routine) return {};
    return error(SqlState::kInvalidObjectDefinition,
                 "function {} in a mask depends on the caller's search path",
                 routine->descriptor.name)
        .hint(kFixedPathHint);
}

Status check_mask_value(const Expr& value) {
    std::string_view obstacle;
    // Each reference to the column evaluates the mask again.
    if (is_volatile(value)) obstacle = "a volatile function";
    walk(value, [&](const Expr& node) {
        if (node.kind == ExprKind::kSubquery) obstacle = "a subquery";
        if (node.kind == ExprKind::kRow && !node.get<RowCall>().alias.empty())
            obstacle = "a whole-row reference";
        if (is_mask_call(node)) obstacle = "another mask";
    });
    if (obstacle.empty()) return {};
    return error(SqlState::kInvalidObjectDefinition, "a mask cannot contain {}", obstacle);
}

/// Like an explicit cast, truncates a string that is too long. The constraints of a domain do not apply to a mask.
Result<ExprPtr> convert_mask_value(BindContext& context, ExprPtr value, Type type) {
    const Type base = base_type(type);
    if (value->is_null_constant()) return make_constant(Value::null(type));
    if (!value->is_constant() &&
        !context.coercer.can_coerce(value->type.oid, base.oid, CastContext::kAssignment))
        return error(SqlState::kDatatypeMismatch,
                     "masked column is of type {} but its mask is of type {}",
                     format_type({type.oid}), format_type({value->type.oid}));
    value = TRY(context.coercer.coerce(std::move(value), base, CastContext::kExplicit));
    if (value->type == type) return value;
    return make_expr(ExprKind::kRelabel, type, expr_list(std::move(value)));
}

}  // namespace

Result<ExprPtr> bind_mask_value(BindContext& context, const BoundTree& mask,
                                const RelationDescriptor& table, const std::vector<ScanColumn>& row,
                                Type type) {
    if (reads_row_version(&mask))
        return not_supported("a system column other than tableoid in a mask");
    TRY(check_mask_functions(mask, context.environment.catalog));
    const auto unnoted = context.uses.pause_column_tracking();
    const ExprPtr call = TRY(bind_stored(context, mask, &table, row));
    TRY(check_mask_value(*call->children[1]));
    // Casts that were created after the mask must not receive its value.
    const InsideTree inside(context, mask);
    return convert_mask_value(context, std::move(call->children[1]), type);
}

Result<bool> define_mask(const BoundTree& condition, const RelationDescriptor& table,
                         BindEnvironment environment) {
    environment.purpose = BindPurpose::kDescribe;
    ParameterTypes parameters({}, false);
    BindContext context(environment, parameters);
    const std::vector<ScanColumn> row = numbered_row(table);
    const ExprPtr root = TRY(bind_stored(context, condition, &table, row));
    if (!any_node(*root, is_mask_call)) return false;
    // Inlining could make the call of another function look like a mask.
    const auto syntax = TRY(decode_expression(condition.nodes));
    const auto* call = syntax->try_as<ast::FunctionCall>();
    const auto* name = call && call->arguments.size() == 2
                           ? call->arguments[0].value->try_as<ast::ColumnRef>()
                           : nullptr;
    const ColumnDescriptor* column =
        name && !name->star ? table.find_column(name->parts.back()) : nullptr;
    if (!column || !is_mask_call(*root) || call->name.parts.size() != 2 ||
        call->name.parts[0] != "aerolith" || call->name.parts[1] != "mask")
        return misplaced_mask_call();
    TRY(bind_mask_value(context, condition, table, row, column->type));
    return true;
}

}  // namespace aerolith
