// Functions that reorder an array along its first dimension.
#include <numeric>

#include "common/stop_point.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/array/array.h"
#include "types/type_info.h"
#include "types/user_defined/transient_key.h"
#include "types/user_defined/value_order.h"

namespace aerolith {
namespace {

/// The items of an array's first dimension, each of `width` elements, and the order in which to write them.
struct ReorderedArray {
    explicit ReorderedArray(std::string_view bytes) : array(bytes), dimensions(array.dimensions()) {
        if (array.size() == 0) return;
        for (ArrayView::Cursor at = array.elements(); at.next();)
            elements.push_back(at.is_null() ? std::nullopt : std::optional(at.datum()));
        order.resize(static_cast<std::size_t>(dimensions[0].size));
        std::iota(order.begin(), order.end(), 0);
        width = elements.size() / order.size();
    }

    /// Keeps `count` items in random order (a partial Fisher-Yates shuffle).
    void draw(std::size_t count, EvalContext& context) {
        WorkCounter work;
        for (std::size_t i = 0; i < count; ++i) {
            const auto left = static_cast<double>(order.size() - i);
            std::swap(order[i], order[i + static_cast<std::size_t>(context.random() * left)]);
            work.add();
        }
        order.resize(count);
    }

    void write(std::string& out) {
        ArrayBuilder builder(array.element_type());
        if (order.empty()) return builder.finish(out);
        for (const std::size_t item : order)
            for (const std::optional<Datum>& element :
                 std::span(elements).subspan(item * width, width))
                element ? builder.add(*element) : builder.add_null();
        dimensions[0].size = static_cast<std::int32_t>(order.size());
        builder.finish(dimensions, out);
    }

    const ArrayView array;
    std::vector<ArrayDimension> dimensions;
    std::vector<std::optional<Datum>> elements;
    std::vector<std::size_t> order;
    std::size_t width = 0;
};

void reverse_array(std::string_view array, std::string& out) {
    ReorderedArray items(array);
    std::ranges::reverse(items.order);
    items.write(out);
}

void shuffle_array(EvalContext& context, std::string_view array, std::string& out) {
    ReorderedArray items(array);
    items.draw(items.order.size(), context);
    items.write(out);
}

Status sample_array(EvalContext& context, std::string_view array, std::int32_t count,
                    std::string& out) {
    ReorderedArray items(array);
    if (count < 0 || count > std::ssize(items.order))
        return error(SqlState::kInvalidParameterValue, "sample size must be between 0 and {}",
                     items.order.size());
    items.draw(static_cast<std::size_t>(count), context);
    if (count > 0) items.dimensions[0].lower = 1;
    items.write(out);
    return {};
}

Status sort_array_with_nulls(std::string_view array, bool descending, bool nulls_first,
                             std::string& out) {
    ReorderedArray items(array);
    if (items.order.size() > 1) {
        const Oid type = items.array.element_type();
        if (!has_default_order(type))
            return error(SqlState::kFeatureNotSupported,
                         "could not identify a comparison function for type {}",
                         format_type({type}));
        // Keys are consistent even if a user-defined order contradicts itself.
        const TransientKeyScope scope;
        const ValueOrder values(type);
        const auto compare = [&](Datum a, Datum b) {
            if (values.is_built_in() && type != type_oid::kRecord) return values.compare(a, b);
            std::string first, second;
            append_transient_key(type, a, first);
            append_transient_key(type, b, second);
            return first.compare(second);
        };
        // Within a subarray, NULL is always the greatest value.
        if (items.dimensions.size() > 1) nulls_first = descending;
        WorkCounter work;
        const std::size_t element_bytes = array.size() / items.elements.size();
        std::ranges::stable_sort(items.order, [&](std::size_t left, std::size_t right) {
            for (std::size_t i = 0; i < items.width; ++i) {
                work.add(element_bytes);
                const auto &a = items.elements[left * items.width + i],
                           &b = items.elements[right * items.width + i];
                if (a.has_value() != b.has_value()) return b.has_value() == nulls_first;
                if (const int order = a ? compare(*a, *b) : 0) return (order > 0) == descending;
            }
            return false;
        });
    }
    items.write(out);
    return {};
}

Status sort_array(std::string_view array, bool descending, std::string& out) {
    return sort_array_with_nulls(array, descending, descending, out);
}

constexpr FunctionSpec kArrayReorderFunctions[] = {
    function(15825, "array_reverse(anyarray) -> anyarray", vectorise<reverse_array>,
             "Reverses the first dimension of an array."),
    volatile_(function(15826, "array_shuffle(anyarray) -> anyarray", vectorise<shuffle_array>,
                       "Shuffles the first dimension of an array.")),
    volatile_(function(15827, "array_sample(anyarray, integer) -> anyarray",
                       vectorise<sample_array>,
                       "Selects the given number of an array's items at random.")),
    function(15828, "array_sort(anyarray, boolean = false) -> anyarray", vectorise<sort_array>,
             "Sorts an array, in descending order if the second argument is true.",
             {"SELECT array_sort(ARRAY[3,1,2])", "{1,2,3}"}),
    function(15829, "array_sort(anyarray, boolean, boolean) -> anyarray",
             vectorise<sort_array_with_nulls>,
             "Sorts an array, with nulls first if the third argument is true."),
};

}  // namespace

std::span<const FunctionSpec> array_reorder_functions() {
    return kArrayReorderFunctions;
}

}  // namespace aerolith
