#include "catalog/native_code.h"
#include "functions/registry.h"
#include "functions/text/collated_case.h"
#include "functions/text/collation_list.h"
#include "planner/physical/access_path.h"
#include "planner/physical/row_search.h"
#include "planner/physical/scan_costs.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

Oid stored_type_of(Type type) {
    const Oid base = base_type(type).oid;
    constexpr Oid kCidr = 650, kInet = 869;
    if (base == kCidr) return kInet;
    return base == type_oid::kVarchar ? type_oid::kText : base;
}

/// Returns whether `call` applies the operator `op` of an operator class. `called` is null for a native function.
bool calls_term_operator(const TermOperator& op, const Expr& call, const OperatorSpec* called,
                         const ScalarFunction& function) {
    if (!op.function.empty())
        return function.routine && function.routine->native &&
               function.routine->native->name() == op.function;
    if (!called) return false;
    if (op.comparison == OperatorSpec::Kind::kOther) return op.oid == called->oid;
    Type right = base_type(call.children[1]->type);
    if (call.kind == ExprKind::kAnyAll) right = {type_info(right.oid).element};
    return op.comparison == called->kind &&
           stored_type_of(call.children[0]->type) == stored_type_of(right);
}

/// Returns the expression below casts that change only the name of the type.
const Expr& same_values(const Expr& expr) {
    const bool renames = expr.kind == ExprKind::kRelabel &&
                         stored_type_of(expr.type) == stored_type_of(expr.children[0]->type);
    // NOLINTNEXTLINE(bugprone-return-const-ref-from-parameter): the plan owns the argument
    return renames ? same_values(*expr.children[0]) : expr;
}

/// The binder turns ILIKE under a collation into LIKE over lowercased strings. For such a call, returns the original
/// operand if its trigrams, which ignore collations, include those of the pattern. That does not hold for a final
/// sigma, a dot above, or the letter I in some languages. Otherwise returns null.
const Expr* text_of_collated_ilike(const Expr& call) {
    const OperatorSpec* op = called_operator(call);
    if (!op || op->name != "~~") return nullptr;
    const Expr &lower = *call.children[0], &pattern = *call.children[1];
    if (!is_call_of(lower, collation_function::kLower) ||
        !lower.children[1]->is_non_null_constant())
        return nullptr;
    const Collation* collation = find_collation(lower.children[1]->value().as<std::string_view>());
    if (!collation || has_special_letter_i(*collation)) return nullptr;
    if (collation->case_mapping == CaseMapping::kAscii) return lower.children[0].get();
    if (!pattern.is_non_null_constant()) return nullptr;
    const auto text = pattern.value().as<std::string_view>();
    return text.find("\u03c2") == text.npos && text.find("\u0307") == text.npos
               ? lower.children[0].get()
               : nullptr;
}

class TermMatcher {
  public:
    TermMatcher(const LogicalScan& scan, const IndexDescriptor& index,
                const IndexExpressions* expressions)
        : scan_(scan), index_(index), expressions_(expressions) {}

    std::optional<TermCondition> match(const Expr& condition) const {
        if (condition.kind == ExprKind::kAnd || condition.kind == ExprKind::kOr)
            return match_parts(condition);
        if (condition.kind == ExprKind::kFunction)
            return match_operator(condition, condition.call().op, *condition.call().function,
                                  false);
        if (condition.kind != ExprKind::kAnyAll) return std::nullopt;
        const auto& call = condition.get<AnyAllCall>();
        if (call.all) return std::nullopt;
        return match_operator(condition, call.op, *call.comparison, true);
    }

    std::optional<AccessPath> match_distance(const Expr& call) const {
        for (std::size_t column = 0; column < index_.columns.size(); ++column) {
            const Result<const OperatorClass*> served = operator_class_of(index_.columns[column]);
            if (!served.ok()) continue;
            for (const TermOperator& op : (*served)->term_distances) {
                if (!calls_term_operator(op, call, nullptr, *call.call().function) ||
                    !is_column(*call.children[op.side], column) ||
                    !usable_bound(scan_.columns, *call.children[1 - op.side]))
                    continue;
                AccessPath path{
                    .distance = &call, .nearest_index = &index_, .nearest_column = column};
                path.range.shape = call.children[1 - op.side]->clone();
                return path;
            }
        }
        return std::nullopt;
    }

  private:
    std::optional<TermCondition> match_parts(const Expr& condition) const {
        TermCondition joined{.any = condition.kind == ExprKind::kOr};
        for (const ExprPtr& child : condition.children) {
            if (std::optional<TermCondition> part = match(*child))
                joined.parts.push_back(std::move(*part));
            else
                joined.is_whole = false;
        }
        if (joined.parts.empty() || (joined.any && !joined.is_whole)) return std::nullopt;
        return joined;
    }

    /// `called` is null for the operator of an extension.
    std::optional<TermCondition> match_operator(const Expr& call, const OperatorSpec* called,
                                                const ScalarFunction& function, bool any) const {
        for (std::size_t column = 0; column < index_.columns.size(); ++column) {
            const Result<const OperatorClass*> served = operator_class_of(index_.columns[column]);
            if (!served.ok()) continue;
            for (const TermOperator& op : (*served)->operators) {
                if (!calls_term_operator(op, call, called, function) || (any && op.side != 0))
                    continue;
                const Expr& operand = *call.children[1 - op.side];
                if (!usable_bound(scan_.columns, operand)) continue;
                if (is_column(*call.children[op.side], column))
                    return TermCondition{&op, column, operand.clone(), any};
                if (const Expr* text = text_of_collated_ilike(call);
                    text && is_column(*text, column))
                    return TermCondition{&op, column, operand.clone(), any, {}, false};
            }
        }
        return std::nullopt;
    }

    bool is_column(const Expr& expr, std::size_t column) const {
        const Expr& inner = same_values(expr);
        const std::int16_t number = index_.columns[column].number;
        if (number == 0) return same_expr(inner, same_values(*expressions_->columns[column]));
        return inner.kind == ExprKind::kColumn &&
               std::ranges::any_of(scan_.columns, [&](const ScanColumn& scanned) {
                   return scanned.id == inner.column() && scanned.number == number;
               });
    }

    const LogicalScan& scan_;
    const IndexDescriptor& index_;
    const IndexExpressions* expressions_;
};

/// Returns whether the condition excludes any row. Assumes so if the operand is not a constant.
bool narrows(const TermCondition& condition) {
    if (!condition.op)
        return condition.any ? std::ranges::all_of(condition.parts, narrows)
                             : std::ranges::any_of(condition.parts, narrows);
    const Expr& operand = *condition.operand;
    if (condition.any || !condition.op->query ||
        condition.op->comparison != OperatorSpec::Kind::kOther || !operand.is_non_null_constant())
        return true;
    const Result<TermQuery> query = condition.op->query(operand.value().as<std::string_view>());
    return query.ok() && !query->is_all_rows();
}

/// Returns the condition with the indexed value on the left, as PostgreSQL's EXPLAIN shows it.
ExprPtr index_condition(const Expr& condition, const TermCondition& served) {
    ExprPtr shown = condition.clone();
    if (!served.op || served.op->side == 0 || !condition.call().op) return shown;
    const OperatorSpec*& op = std::get<FunctionCall>(shown->payload).op;
    if (const OperatorSpec* commutator = Registry::instance().find_operator(op->commutator)) {
        op = commutator;
        std::swap(shown->children[0], shown->children[1]);
    }
    return shown;
}

}  // namespace

std::optional<AccessPath> term_distance_path(const LogicalScan& scan, const IndexDescriptor& index,
                                             const IndexExpressions* expressions,
                                             const OrderKey& first) {
    return TermMatcher(scan, index, expressions).match_distance(*first.expr);
}

std::optional<AccessPath> inverted_path(const LogicalScan& scan, const ConditionList& conditions,
                                        const IndexDescriptor& index,
                                        const IndexExpressions* expressions,
                                        const Estimator& estimator) {
    AccessPath path;
    path.search = std::make_shared<BitmapSearch>();
    path.search->is_costly = std::ranges::count(index.columns, 0, &IndexColumn::number) > 0;
    RowSearch& search = path.search->rows;
    search.index = &index;
    const TermMatcher matcher(scan, index, expressions);
    for (std::size_t i = 0; i < conditions.size(); ++i) {
        std::optional<TermCondition> served = matcher.match(*conditions[i]);
        if (!served) continue;
        // Be optimistic: if the terms are more common than assumed, the scan reads the table in key order and costs
        // little more than a sequential scan.
        constexpr double kMaxAssumed = 0.01;
        const std::optional<double> known = estimator.term_selectivity(*conditions[i]);
        if (narrows(*served))
            path.selectivity *=
                known ? *known : std::min(estimator.selectivity(*conditions[i]), kMaxAssumed);
        search.conditions.push_back(index_condition(*conditions[i], *served));
        search.terms.parts.push_back(std::move(*served));
        path.consumed.push_back(i);
    }
    search.share = path.selectivity;
    search.cost = kSeekCost;
    if (path.consumed.empty()) return std::nullopt;
    return path;
}

}  // namespace aerolith
