#include "types/range/user_order.h"
#include "types/range/bound_order.h"
#include "types/user_defined/class_calls.h"

namespace aerolith {

int compare_by_user_order(Oid range, Datum left, Datum right) {
    return value_or_throw(
        value_or_throw(class_calls_for(range))->compare_bounds(range, left, right));
}

bool is_user_ordered_range(Oid type) {
    const RangeTypeInfo* range =
        type < kFirstUserOid ? nullptr : find_range_type(base_type({type}).oid);
    return range && !type_info(range->range).compare;
}

Error user_order_unsupported(std::string_view operation, Oid type) {
    return error(SqlState::kFeatureNotSupported, "{} is not supported for type {}", operation,
                 format_type({type}))
        .detail("A user-defined operator class defines the order of the type.");
}

}  // namespace aerolith
