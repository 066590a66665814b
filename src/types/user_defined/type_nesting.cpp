#include "types/user_defined/type_nesting.h"

#include <set>

#include "types/range/bound_order.h"
#include "types/range/user_order.h"
#include "types/text/collation.h"
#include "types/user_defined/class_calls.h"
#include "types/user_defined/collation_tag.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

/// Returns whether `matches` returns true for `type` or for a type that it contains.
bool any_nested_type(Oid type, const auto& matches) {
    if (type < kFirstCatalogType) return matches(type);
    // Visit each type only once, because two concurrent transactions may together have created a cycle.
    std::set<Oid> seen;
    for (std::vector<Oid> open{type}; !open.empty();) {
        const Oid oid = open.back();
        open.pop_back();
        if (matches(oid)) return true;
        const TypeInfo* info = oid < kFirstCatalogType ? nullptr : find_type(oid);
        if (!info || !seen.insert(oid).second) continue;
        if (info->kind == 'd') open.push_back(base_type({oid}).oid);
        if (const RangeTypeInfo* range = find_range_type(oid)) open.push_back(range->element);
        if (info->category == 'A') open.push_back(info->element);
        for (const RowTypeField& field : row_type_fields(*info)) open.push_back(field.type.oid);
    }
    return false;
}

}  // namespace

bool type_contains(Oid type, Oid part) {
    return any_nested_type(type, [&](Oid nested) { return nested == part; });
}

std::string range_collation_versions(Oid type) {
    std::string versions;
    any_nested_type(type, [&](Oid nested) {
        if (const RangeTypeInfo* range = find_range_type(nested))
            for (const BoundOrder order(*range); const Collation* collation : order.collations())
                versions += collation_version(*collation);
        return false;
    });
    return versions;
}

bool contains_user_order(Oid type) {
    if (!may_have_user_orders()) return false;
    return any_nested_type(type, [](Oid nested) {
        if (nested < kFirstCatalogType) {
            const TypeInfo* built_in = find_type(nested);
            if (!built_in) return false;
            if (built_in->is_array() && contains_user_order(built_in->element)) return true;
        }
        return is_user_ordered_range(nested) || default_class_of(nested) ||
               equality_class_of(nested);
    });
}

bool contains_collation_tag(Oid type) {
    if (!may_have_user_orders()) return false;
    const Oid outer = base_type({type}).oid;
    return any_nested_type(outer, [&](Oid nested) {
        const TypeInfo* info = find_type(nested);
        return (nested != outer && takes_collation_tag(nested)) ||
               (info && info->is_array() && takes_collation_tag(info->element));
    });
}

}  // namespace aerolith
