// Functions that search arrays for elements.
#include <algorithm>

#include "common/stop_point.h"
#include "functions/argument_row.h"
#include "functions/array/null_elements.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/text/collation_key.h"
#include "functions/text/collation_list.h"
#include "functions/typed_order.h"
#include "types/array/array.h"
#include "types/user_defined/class_calls.h"
#include "types/user_defined/value_order.h"

namespace aerolith {
namespace {

Result<ValueOrder> order_of_elements(const ArrayView& array, bool is_for_equality) {
    const Oid type = array.element_type();
    if (array.element_info().compare || contains_user_order(type)) return ValueOrder(type);
    return no_comparison_for(type, is_for_equality);
}

using Bytes = std::string_view;

/// Returns true if some element of `wanted` is in the array or, if `is_there` is false, if some element is missing from
/// it.
template <bool is_there>
Result<bool> has_some(Bytes array_bytes, Bytes wanted_bytes) {
    const ArrayView array(array_bytes), wanted(wanted_bytes);
    const ValueOrder elements = TRY(order_of_elements(array, true));
    WorkCounter work;
    const std::size_t element_bytes = array_bytes.size() / (array.size() + 1);
    auto less = [&](Datum left, Datum right) {
        work.add(element_bytes);
        return elements.compare(left, right) < 0;
    };
    auto equal = [&](Datum left, Datum right) {
        work.add(element_bytes);
        return elements.equals(left, right);
    };
    // With few elements to find, sorting costs more than it saves.
    constexpr std::size_t kFew = 16;
    // A user-defined order could contradict itself, which sort() does not tolerate.
    const bool sorts = wanted.size() > kFew && elements.is_built_in() &&
                       (array.element_type() != type_oid::kRecord || !may_have_user_orders());
    std::vector<Datum> sorted;
    for (auto element = array.elements(); sorts && element.next();)
        if (!element.is_null()) sorted.push_back(element.datum());
    std::ranges::sort(sorted, less);
    auto has = [&](Datum value) {
        if (sorts) return std::ranges::binary_search(sorted, value, less);
        for (ArrayView::Cursor element = array.elements(); element.next();)
            if (!element.is_null() && equal(element.datum(), value)) return true;
        return false;
    };
    for (ArrayView::Cursor element = wanted.elements(); element.next();)
        if ((!element.is_null() && has(element.datum())) == is_there) return true;
    return false;
}
Result<bool> contains_array(Bytes left, Bytes right) {
    return !TRY(has_some<false>(left, right));
}
/// NULL is found too: positions compare with IS NOT DISTINCT FROM.
Result<bool> same_element(const ArrayView& array, const ArrayView::Cursor& cursor,
                          const Vector& wanted, std::size_t row) {
    if (cursor.is_null() || wanted.is_null(row)) return cursor.is_null() && wanted.is_null(row);
    const ValueOrder elements = TRY(order_of_elements(array, true));
    return elements.equals(cursor.datum(), wanted.at(row));
}

Status check_searchable(const ArrayView& array) {
    if (array.dimension_count() <= 1) return {};
    return Error(SqlState::kFeatureNotSupported,
                 "searching for elements in multidimensional arrays is not supported");
}

Result<std::optional<std::int32_t>> first_position(std::span<const Vector> arguments,
                                                   std::size_t row) {
    const std::optional<std::int32_t> nowhere;
    if (arguments[0].is_null(row)) return nowhere;
    const ArrayView array(arguments[0].at(row).as<Bytes>());
    TRY(check_searchable(array));
    const bool may_have_it = !arguments[1].is_null(row) || has_null_element(array);
    if (array.dimension_count() == 0 || !may_have_it) return nowhere;
    if (arguments.size() == 3 && arguments[2].is_null(row))
        return Error(SqlState::kNullValueNotAllowed, "initial position must not be null");
    const auto from = arguments.size() == 3 ? arguments[2].at(row).as<std::int32_t>() : INT32_MIN;
    TRY(order_of_elements(array, true));
    ArrayView::Cursor cursor = array.elements();
    for (std::int32_t at = array.dimension(0).lower; cursor.next(); ++at)
        if (at >= from && TRY(same_element(array, cursor, arguments[1], row)))
            return std::optional(at);
    return nowhere;
}

Status array_position(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                      Vector& out) {
    for (std::size_t row = 0; row < count; ++row) {
        if (const std::optional<std::int32_t> at = TRY(first_position(arguments, row)))
            out.set(row, Datum::of(*at));
        else
            out.set_null(row);
    }
    return {};
}

Status array_positions(const ArgumentRow& call, std::string& out) {
    const ArrayView array(call.bytes(0));
    TRY(check_searchable(array));
    ArrayBuilder positions(type_oid::kInt4);
    ArrayView::Cursor cursor = array.elements();
    for (std::int32_t at = 0; cursor.next(); ++at)
        if (TRY(same_element(array, cursor, call.vectors[1], call.row)))
            positions.add(Datum::of(array.dimension(0).lower + at));
    positions.finish(out);
    return {};
}

/// Implements width_bucket: counts the ascending thresholds that are less than or equal to the value.
Status bucket_by_bounds(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                        Vector& out) {
    const bool has_nulls = detail::propagate_nulls(arguments, count, out);
    for (std::size_t row = 0; row < count; ++row) {
        if (has_nulls && out.is_null(row)) continue;
        const ArrayView array(arguments[1].at(row).as<Bytes>());
        if (array.dimension_count() > 1)
            return Error(SqlState::kArraySubscriptError,
                         "thresholds must be one-dimensional array");
        if (has_null_element(array))
            return Error(SqlState::kNullValueNotAllowed, "thresholds array must not contain NULLs");
        const ValueOrder elements = TRY(order_of_elements(array, false));
        std::vector<Datum> bounds;
        for (ArrayView::Cursor bound = array.elements(); bound.next();)
            bounds.push_back(bound.datum());
        const auto behind =
            std::ranges::upper_bound(bounds, arguments[0].at(row),
                                     [&](Datum a, Datum b) { return elements.compare(a, b) < 0; });
        out.set(row, Datum::of(static_cast<std::int32_t>(behind - bounds.begin())));
    }
    return {};
}

/// Removes, or replaces with the third argument, each element whose counterpart in `keys` equals row `row` of `wanted`.
Status change_matching(const ArgumentRow& call, bool replace, const ArrayView& keys,
                       const Vector& wanted, std::size_t row, std::string& out) {
    ArrayView array(call.bytes(0));
    if (!replace && array.dimension_count() > 1) {
        return Error(SqlState::kFeatureNotSupported,
                     "removing elements from multidimensional arrays is not supported");
    }
    ArrayBuilder builder(array.element_type());
    ArrayView::Cursor cursor = array.elements(), key = keys.elements();
    while (cursor.next() && key.next()) {
        bool found = TRY(same_element(keys, key, wanted, row));
        if (found && !replace) continue;
        if (found)
            call.is_null(2) ? builder.add_null() : builder.add(call.datum(2));
        else
            cursor.is_null() ? builder.add_null() : builder.add(cursor.datum());
    }
    std::vector<ArrayDimension> dimensions = array.dimensions();
    if (!replace && !dimensions.empty())
        dimensions[0].size = static_cast<std::int32_t>(builder.size());
    if (!builder.size()) dimensions.clear();
    builder.finish(dimensions, out);
    return {};
}

/// array_remove (two arguments) and array_replace (three).
Status change_elements(const ArgumentRow& call, std::string& out) {
    return change_matching(call, call.size() == 3, ArrayView(call.bytes(0)), call.vectors[1],
                           call.row, out);
}

/// Like change_elements(), with a KeyRule as a further argument.
Status change_collated_elements(const ArgumentRow& call, std::string& out) {
    const KeyRule rule = KeyRule::parse(call.bytes(call.size() - 1));
    std::string keys, key;
    TRY(map_strings(call.type(0), call.bytes(0), rule, append_comparison_key, keys));
    Value wanted = Value::null({call.type(1)});
    if (!call.is_null(1)) {
        TRY(map_strings(call.type(1), call.bytes(1), rule, append_comparison_key, key));
        wanted = Value::of<Bytes>({call.type(1)}, key);
    }
    return change_matching(call, call.size() == 4, ArrayView(keys), Vector::constant(wanted), 0,
                           out);
}

constexpr FunctionSpec kArraySearches[] = {
    on_null(internal(collation_function::kArrayRemove,
                     "aerolith.collated_array_remove(anyarray, anyelement, text) -> anyarray",
                     row_by_row<change_collated_elements, 1>)),
    on_null(internal(
        collation_function::kArrayReplace,
        "aerolith.collated_array_replace(anyarray, anyelement, anyelement, text) -> anyarray",
        row_by_row<change_collated_elements, 1>)),
    internal(2748, "arraycontains(anyarray, anyarray) -> boolean", vectorise<contains_array>),
    internal(2749, "arraycontained(anyarray, anyarray) -> boolean",
             vectorise<swapped<contains_array>>),
    internal(2747, "arrayoverlap(anyarray, anyarray) -> boolean", vectorise<has_some<true>>),
    on_null(function(3277, "array_position(anycompatiblearray, anycompatible) -> integer",
                     array_position, "Subscript of the first occurrence of a value in an array.",
                     {"SELECT array_position(ARRAY['sun','mon','tue'], 'mon')", "2"})),
    on_null(function(3278, "array_position(anycompatiblearray, anycompatible, integer) -> integer",
                     array_position,
                     "Subscript of the first occurrence of a value in an array, searching from the "
                     "given subscript.")),
    on_null(function(3167, "array_remove(anycompatiblearray, anycompatible) -> anycompatiblearray",
                     row_by_row<change_elements, 1>,
                     "Removes all elements equal to a value from an array.",
                     {"SELECT array_remove(ARRAY[1,2,3,2], 2)", "{1,3}"})),
    on_null(function(
        3168,
        "array_replace(anycompatiblearray, anycompatible, anycompatible) -> anycompatiblearray",
        row_by_row<change_elements, 1>,
        "Replaces each array element equal to the second argument with the third.",
        {"SELECT array_replace(ARRAY[1,2,5,4], 5, 3)", "{1,2,3,4}"})),
    on_null(function(3279, "array_positions(anycompatiblearray, anycompatible) -> integer[]",
                     row_by_row<array_positions, 1>,
                     "Subscripts of all occurrences of a value in an array.",
                     {"SELECT array_positions(ARRAY['a','b','a'], 'a')", "{1,3}"})),
    function(3218, "width_bucket(anycompatible, anycompatiblearray) -> integer", bucket_by_bounds,
             "Number of the bucket that contains a value, given the buckets' lower bounds in "
             "ascending order.",
             {"SELECT width_bucket(5, ARRAY[1, 4, 9])", "2"}),
};

}  // namespace

std::span<const FunctionSpec> array_search_functions() {
    return kArraySearches;
}

}  // namespace aerolith
