#include "planner/physical/parallel_safety.h"

#include "catalog/routine.h"
#include "functions/misc/sample.h"
#include "planner/logical/operator_order.h"
#include "planner/physical/runtime_constants.h"
#include "types/full_text/languages.h"
#include "types/type_info.h"
#include "types/xml/xml.h"

namespace aerolith {
namespace {

/// Returns whether the type's text form names catalog objects, or may contain a value that does.
bool prints_names(Oid type) {
    const TypeInfo& info = type_info(type);
    constexpr Oid kRegcollation = 4191;
    const Oid of = info.element != kInvalidOid ? info.element : type;
    switch (of) {
        case type_oid::kRegproc:
        case type_oid::kRegprocedure:
        case type_oid::kRegoper:
        case type_oid::kRegclass:
        case type_oid::kRegtype:
        case type_oid::kRegnamespace:
        case type_oid::kRegrole:
        case kRegcollation:
        case fts::kRegconfig:
        case fts::kRegdictionary:
        case type_oid::kAclItem:
        case type_oid::kRecord:
            return true;
        default:
            return type_info(of).kind == 'p';
    }
}

bool converts_anywhere(const Expr& expr) {
    return parses_without_session(expr.type.oid) && prints_without_catalog(expr.children);
}

/// Only the session can look up user-defined text search configurations and dictionaries.
bool may_be_own_text_search(const ExprPtr& argument) {
    if (argument->type.oid != fts::kRegconfig && argument->type.oid != fts::kRegdictionary)
        return false;
    return !argument->is_non_null_constant() ||
           static_cast<Oid>(argument->value().as<std::int32_t>()) >= kFirstUserOid;
}

bool node_runs_anywhere(const Expr& node) {
    if (contains_user_order(node.type.oid) || may_compare_user_bounds(node)) return false;
    switch (node.kind) {
        case ExprKind::kFunction: {
            const Routine* routine = node.call().function->routine;
            if ((routine && !routine->is_parallel_safe()) ||
                std::ranges::any_of(node.children, may_be_own_text_search))
                return false;  // needs the session
            const FunctionSpec& spec = *node.call().function->spec;
            return spec.volatility == Volatility::kImmutable || spec.oid == kBlockSampleFunction ||
                   (spec.format_dependent && converts_anywhere(node));
        }
        case ExprKind::kAnyAll:
            return !node.get<AnyAllCall>().comparison->routine;
        case ExprKind::kInOut:  // other nodes do not receive xmloption
            return converts_anywhere(node) && type_info(node.type.oid).element != kXmlType;
        case ExprKind::kParameter:
            return node.get<ParameterRef>().index < kFirstCorrelation;
        case ExprKind::kSubquery:
        case ExprKind::kSetFunction:
            return false;
        default:
            return true;
    }
}

}  // namespace

bool parses_without_session(Oid type) {
    // Only the session knows the constraints of domains.
    const bool is_checked = type >= kFirstCatalogType && type_info(type).kind != 'e';
    return !is_checked && !prints_names(type);
}

bool is_parallel_safe(const Expr& expr) {
    return !any_node(expr, std::not_fn(node_runs_anywhere));
}

bool can_filter_in_parallel(std::span<const ExprPtr> conditions) {
    return all_but_runtime_constants(conditions, node_runs_anywhere);
}

bool prints_without_catalog(const std::vector<ExprPtr>& exprs) {
    return std::ranges::none_of(exprs,
                                [](const ExprPtr& expr) { return prints_names(expr->type.oid); });
}

bool all_parallel_safe(const std::vector<ExprPtr>& exprs) {
    return std::ranges::all_of(exprs, [](const ExprPtr& expr) { return is_parallel_safe(*expr); });
}

}  // namespace aerolith
