#include <algorithm>
#include <functional>
#include <optional>

#include "types/array/array.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

using Elements = std::vector<std::optional<Datum>>;

Elements elements_of(const ArrayView& array) {
    Elements all;
    ArrayView::Cursor cursor = array.elements();
    while (cursor.next())
        all.push_back(cursor.is_null() ? std::nullopt : std::optional(cursor.datum()));
    return all;
}

Error subscript_error(std::string_view message) {
    return error(SqlState::kArraySubscriptError, "{}", message);
}

/// Calls `visit` with the row-major position of each element within `bounds`, in row-major order.
void for_each_place(const std::vector<ArrayDimension>& dimensions,
                    const std::vector<ArrayBounds>& bounds,
                    const std::function<void(std::size_t)>& visit) {
    std::vector<std::int64_t> at;
    at.reserve(bounds.size());
    for (const ArrayBounds& bound : bounds) at.push_back(bound.lower);
    for (;;) {
        std::size_t place = 0;
        for (std::size_t i = 0; i < dimensions.size(); ++i)
            place = place * static_cast<std::size_t>(dimensions[i].size) +
                    static_cast<std::size_t>(at[i] - dimensions[i].lower);
        visit(place);
        std::size_t i = bounds.size();
        while (i > 0 && ++at[i - 1] > bounds[i - 1].upper) {
            at[i - 1] = bounds[i - 1].lower;
            --i;
        }
        if (i == 0) return;
    }
}

}  // namespace

Status array_assign_slice(std::string_view bytes, const std::vector<ArrayBounds>& wanted,
                          std::string_view source_bytes, std::string& out) {
    constexpr std::int64_t kMax = 10'000'000;
    const ArrayView array(bytes), source(source_bytes);
    std::vector<ArrayDimension> dimensions = array.dimensions();
    std::vector<ArrayBounds> bounds = wanted;
    const bool is_empty = dimensions.empty();
    if (!is_empty && bounds.size() > dimensions.size())
        return subscript_error("wrong number of array subscripts");
    for (std::size_t i = bounds.size(); i < dimensions.size(); ++i)
        bounds.push_back({0, 0, false, false});
    std::int64_t count = 1;
    for (std::size_t i = 0; i < bounds.size(); ++i) {
        ArrayBounds& bound = bounds[i];
        if (is_empty && !(bound.has_lower && bound.has_upper))
            return subscript_error("array slice subscript must provide both boundaries")
                .detail(
                    "When assigning to a slice of an empty array value, slice boundaries must "
                    "be fully specified.");
        if (!bound.has_lower) bound.lower = dimensions[i].lower;
        if (!bound.has_upper) bound.upper = dimensions[i].lower + dimensions[i].size - 1;
        if (bound.lower > bound.upper)
            return subscript_error("upper bound cannot be less than lower bound");
        const std::int64_t size = std::int64_t{bound.upper} - bound.lower + 1;
        if (size > kMax || (count *= size) > kMax) return array_too_large();
        if (is_empty) dimensions.push_back({static_cast<std::int32_t>(size), bound.lower});
    }
    Elements elements = elements_of(array);
    if (is_empty) elements.resize(static_cast<std::size_t>(count));
    if (!is_empty && dimensions.size() == 1) {
        ArrayDimension& only = dimensions[0];
        const std::int64_t first = std::min(bounds[0].lower, only.lower);
        const std::int64_t last =
            std::max<std::int64_t>(bounds[0].upper, std::int64_t{only.lower} + only.size - 1);
        if (last - first >= kMax) return array_too_large();
        elements.insert(elements.begin(), static_cast<std::size_t>(only.lower - first),
                        std::nullopt);
        elements.resize(static_cast<std::size_t>(last - first + 1));
        only = {static_cast<std::int32_t>(last - first + 1), static_cast<std::int32_t>(first)};
    }
    for (std::size_t i = 0; i < dimensions.size(); ++i) {
        if (bounds[i].lower < dimensions[i].lower ||
            std::int64_t{bounds[i].upper} >= std::int64_t{dimensions[i].lower} + dimensions[i].size)
            return subscript_error("array subscript out of range");
    }
    const Elements given = elements_of(source);
    if (static_cast<std::int64_t>(given.size()) < count)
        return subscript_error("source array too small");
    std::size_t next = 0;
    for_each_place(dimensions, bounds, [&](std::size_t place) { elements[place] = given[next++]; });
    ArrayBuilder builder(array.element_type());
    for (const std::optional<Datum>& element : elements)
        element ? builder.add(*element) : builder.add_null();
    builder.finish(dimensions, out);
    return {};
}

}  // namespace aerolith
