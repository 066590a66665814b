#include "types/user_defined/value_order.h"

#include <set>
#include "types/array/array.h"
#include "types/range/multirange.h"
#include "types/record/record.h"
#include "types/user_defined/class_calls.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

bool has_default_comparison(Oid type, bool is_for_equality) {
    const auto is_built_in = [&](const TypeInfo& info) {
        return info.compare && (info.hash || !is_for_equality);
    };
    if (type < kFirstUserOid && is_built_in(type_info(type))) return true;
    std::set<Oid> seen;
    for (std::vector<Oid> open{type}; !open.empty();) {
        const TypeInfo& info = type_info(base_type({open.back()}).oid);
        open.pop_back();
        if (!seen.insert(info.oid).second || find_range_type(info.oid) ||
            default_class_of(info.oid) || (is_for_equality && equality_class_of(info.oid)))
            continue;
        if (info.is_array())
            open.push_back(info.element);
        else if (!is_built_in(info))
            return false;
        for (const RowTypeField& field : row_type_fields(info)) open.push_back(field.type.oid);
    }
    return true;
}

}  // namespace

bool has_default_order(Oid type) {
    return has_default_comparison(type, false);
}

bool has_default_equality(Oid type) {
    return has_default_comparison(type, true);
}

Error no_comparison_for(Oid type, bool is_for_equality) {
    return error(SqlState::kUndefinedFunction, "could not identify {} for type {}",
                 is_for_equality ? "an equality operator" : "a comparison function",
                 format_type({type}));
}

ValueOrder::ValueOrder(Oid type)
    : type_(type), built_in_(contains_user_order(type) ? nullptr : type_info(type).compare) {}

int ValueOrder::user_compare(Datum left, Datum right) const {
    const TypeInfo& type = type_info(base_type({type_}).oid);
    if (const Oid chosen = default_class_of(type.oid))
        return value_or_throw(value_or_throw(class_calls_for(type_))
                                  ->compare(chosen, type.oid, nullptr, left, right));
    if (type.physical == Physical::kBytes) {
        const auto a = left.as<std::string_view>(), b = right.as<std::string_view>();
        if (type.is_array()) return compare_arrays(a, b);
        if (type.kind == 'c') return value_or_throw(compare_records(a, b));
        if (find_range_type(type.oid)) return compare_multiranges(ranges_of(a), ranges_of(b));
    }
    throw BoundOrderFailure{{no_comparison_for(type_, false)}};
}

bool ValueOrder::user_equals(Datum left, Datum right) const {
    const TypeInfo& type = type_info(base_type({type_}).oid);
    if (default_class_of(type.oid) || find_range_type(type.oid))
        return user_compare(left, right) == 0;
    if (const Oid chosen = equality_class_of(type.oid))
        return value_or_throw(
            value_or_throw(class_calls_for(type_))->equals(chosen, type.oid, left, right));
    if (!type.is_array() && type.kind != 'c')
        throw BoundOrderFailure{{no_comparison_for(type_, true)}};
    const auto a = left.as<std::string_view>(), b = right.as<std::string_view>();
    return type.is_array()
               ? are_arrays_equal(a, b)
               : value_or_throw(compare_records(a, b, RecordComparison::kEquality)) == 0;
}

bool are_arrays_equal(std::string_view left, std::string_view right) {
    const ArrayView one(left), other(right);
    if (one.dimensions() != other.dimensions()) return false;
    const ValueOrder order(one.element_type());
    for (ArrayView::Cursor a = one.elements(), b = other.elements(); a.next() && b.next();)
        if (a.is_null() != b.is_null() || (!a.is_null() && !order.equals(a.datum(), b.datum())))
            return false;
    return true;
}

}  // namespace aerolith
