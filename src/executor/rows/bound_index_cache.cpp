#include "executor/rows/bound_index_cache.h"

namespace aerolith {

namespace {

/// Returns whether the expression, which may be null, points to nothing that a catalog owns.
bool has_only_built_in_parts(const ExprPtr& expr) {
    if (!expr) return true;
    const bool is_plain = expr->kind == ExprKind::kFunction
                              ? !expr->call().function->routine &&
                                    (!expr->call().op || expr->call().op->oid < kFirstUserOid)
                              : expr->kind == ExprKind::kConstant ||
                                    expr->kind == ExprKind::kColumn ||
                                    expr->kind == ExprKind::kRelabel;
    return is_plain && expr->type.oid < kFirstUserOid &&
           std::ranges::all_of(expr->children, has_only_built_in_parts);
}

}  // namespace

BoundIndexCache::BoundIndexCache(const Catalog& catalog, const RelationDescriptor& table,
                                 const IndexDescriptor& index, Oid role) {
    if (catalog.version() != 0 && catalog.relation(table.oid).get() == &table &&
        std::ranges::any_of(table.indexes,
                            [&](const IndexDescriptor& own) { return &own == &index; }))
        key_.emplace(catalog.number(), index.oid, role);
}

// Not inlined: a fiber may move to another thread between two calls.
[[gnu::noinline]] BoundIndexCache::Slot& BoundIndexCache::slot() const {
    thread_local std::array<Slot, 61> slots;
    return slots[(std::get<1>(*key_) + 7 * std::get<2>(*key_)) % slots.size()];
}

std::shared_ptr<const IndexExpressions> BoundIndexCache::find() const {
    return key_ && slot().key == *key_ ? slot().bound : nullptr;
}

void BoundIndexCache::store(const IndexExpressions& bound) const {
    if (!key_ || !std::ranges::all_of(bound.columns, has_only_built_in_parts) ||
        !std::ranges::all_of(bound.predicate, has_only_built_in_parts))
        return;
    Slot filled{*key_, std::make_shared<const IndexExpressions>(bound.clone())};
    std::swap(slot(), filled);
}

}  // namespace aerolith
