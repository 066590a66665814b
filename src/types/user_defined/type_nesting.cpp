#include "types/user_defined/type_nesting.h"

#include <set>

#include "types/range/range_type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {

bool type_contains(Oid type, Oid part) {
    if (type < kFirstCatalogType) return type == part;
    // Visit each type only once, because two concurrent transactions may together have created a cycle.
    std::set<Oid> seen;
    for (std::vector<Oid> open{type}; !open.empty();) {
        const Oid oid = open.back();
        open.pop_back();
        if (oid == part) return true;
        const TypeInfo* info = oid < kFirstCatalogType ? nullptr : find_type(oid);
        if (!info || !seen.insert(oid).second) continue;
        if (info->kind == 'd') open.push_back(base_type({oid}).oid);
        if (const RangeTypeInfo* range = find_range_type(oid)) open.push_back(range->element);
        if (info->category == 'A') open.push_back(info->element);
        for (const RowTypeField& field : row_type_fields(*info)) open.push_back(field.type.oid);
    }
    return false;
}

}  // namespace aerolith
