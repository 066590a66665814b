#include "planner/physical/subquery_keys.h"

#include "planner/physical/join_shape.h"

namespace aerolith {
namespace {

/// Returns nullopt unless `equality` compares the outer row, which has `outer_width` slots, with the subquery's row.
std::optional<SubqueryKey> subquery_key(const Expr& equality, std::uint32_t outer_width) {
    if (equality.kind != ExprKind::kFunction || !equality.call().op ||
        equality.call().op->kind != OperatorSpec::Kind::kEqual)
        return std::nullopt;
    SubqueryKey key{equality.children[0]->clone(), equality.children[1]->clone()};
    key.type = common_key_type(key.outer->type.oid, key.inner->type.oid);
    bool is_usable = key.type != kInvalidOid && !contains_kind(*key.inner, ExprKind::kParameter) &&
                     volatility_of(*key.inner) != Volatility::kVolatile;
    walk(*key.outer, [&](const Expr& node) {
        is_usable &= node.kind != ExprKind::kSlot || node.column() < outer_width;
    });
    rewrite(key.inner, [&](ExprPtr& node) {
        if (node->kind != ExprKind::kSlot) return;
        is_usable &= node->column() >= outer_width;
        node->payload.emplace<ColumnId>(node->column() - outer_width);
    });
    return is_usable ? std::optional(std::move(key)) : std::nullopt;
}

}  // namespace

std::vector<SubqueryKey> subquery_keys(const PhysicalSubquery& subquery) {
    if (subquery.kind != SubqueryKind::kAny || !subquery.constant) return {};
    std::vector<ExprPtr> equalities;
    split_conjunction(subquery.comparison->clone(), equalities);
    std::vector<SubqueryKey> keys;
    for (const ExprPtr& equality : equalities) {
        std::optional<SubqueryKey> key = subquery_key(*equality, subquery.outer_width);
        if (!key) return {};
        keys.push_back(*std::move(key));
    }
    return keys;
}

}  // namespace aerolith
