#include "functions/aggregate/aggregate_state.h"
#include "functions/families.h"
#include "types/array/stacked_arrays.h"

namespace aerolith {
namespace {

/// State of array_agg: the elements in array storage format, in an arena buffer that doubles when full.
struct GatheredElements {
    char* bytes = nullptr;
    std::uint32_t size = 0, room = 0, count = 0;
    Oid element = kInvalidOid;
    bool has_nulls = false;
    /// If the inputs are arrays, the dimensions that they all share.
    const ArrayDimension* inner = nullptr;
    std::size_t inner_count = 0;
};

Status append_gathered(GatheredElements& state, std::string_view bytes, Arena& arena) {
    std::uint64_t needed = std::uint64_t{state.size} + bytes.size();
    if (needed > kMaxArrayBytes) return array_too_large();
    if (needed > state.room) {
        state.room =
            static_cast<std::uint32_t>(std::clamp<std::uint64_t>(needed * 2, 64, kMaxArrayBytes));
        char* larger = static_cast<char*>(arena.allocate(state.room, 8));
        if (state.size) std::memcpy(larger, state.bytes, state.size);
        state.bytes = larger;
    }
    std::memcpy(state.bytes + state.size, bytes.data(), bytes.size());
    state.size = static_cast<std::uint32_t>(needed);
    return {};
}

Status update_gathered(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                       std::byte* const* states, Arena& arena) {
    const Vector& values = arguments[0];
    std::string scratch;
    for (std::size_t row = 0; row < count; ++row) {
        GatheredElements& state = state_in<GatheredElements>(states[row]);
        state.element = values.type().oid;
        ArrayBuilder one(values.type().oid);
        if (values.is_null(row)) {
            one.add_null();
            state.has_nulls = true;
        } else {
            one.add(values.at(row));
        }
        scratch.clear();
        one.finish({}, scratch);
        TRY(append_gathered(state, std::string_view(scratch).substr(8), arena));
        ++state.count;
    }
    return {};
}

/// Records the dimensions of the first array and checks that later arrays match them.
Status accept_dimensions(GatheredElements& state, const ArrayView& array, Arena& arena) {
    const std::vector<ArrayDimension> dimensions = array.dimensions();
    if (dimensions.empty())
        return Error(SqlState::kArraySubscriptError, "cannot accumulate empty arrays");
    if (!state.inner) {
        auto* kept = static_cast<ArrayDimension*>(
            arena.allocate(dimensions.size() * sizeof(ArrayDimension), alignof(ArrayDimension)));
        std::ranges::copy(dimensions, kept);
        state.inner = kept;
        state.inner_count = dimensions.size();
        return {};
    }
    if (std::ranges::equal(dimensions, std::span(state.inner, state.inner_count))) return {};
    return Error(SqlState::kArraySubscriptError,
                 "cannot accumulate arrays of different dimensionality");
}

Status update_arrays(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                     std::byte* const* states, Arena& arena) {
    const Vector& values = arguments[0];
    std::string scratch;
    for (std::size_t row = 0; row < count; ++row) {
        GatheredElements& state = state_in<GatheredElements>(states[row]);
        if (values.is_null(row))
            return Error(SqlState::kNullValueNotAllowed, "cannot accumulate null arrays");
        const ArrayView array(values.at(row).as<std::string_view>());
        TRY(accept_dimensions(state, array, arena));
        state.element = array.element_type();
        ArrayBuilder elements(state.element);
        for (ArrayView::Cursor cursor = array.elements(); cursor.next();) {
            if (cursor.is_null()) {
                elements.add_null();
                state.has_nulls = true;
            } else {
                elements.add(cursor.datum());
            }
        }
        scratch.clear();
        elements.finish({}, scratch);
        TRY(append_gathered(state, std::string_view(scratch).substr(8), arena));
        ++state.count;
    }
    return {};
}

Status finish_gathered(EvalContext&, const std::byte* from, Vector& out, std::size_t row) {
    const GatheredElements& state = state_in<GatheredElements>(from);
    if (!state.count) {
        out.set_null(row);
        return {};
    }
    std::vector<ArrayDimension> dimensions{{static_cast<std::int32_t>(state.count), 1}};
    dimensions.insert(dimensions.end(), state.inner, state.inner + state.inner_count);
    if (dimensions.size() > std::size_t{kMaxArrayDimensions})
        return too_many_dimensions(dimensions.size());
    std::string header;
    append_array_header(state.element, state.has_nulls, dimensions, header);
    header.append(state.bytes, state.size);
    out.set(row, Datum::of<std::string_view>(header));
    return {};
}

/// There is no combine function, because the elements must keep the order of the input rows.
constexpr AggregateCode kGather =
    sequential_code<GatheredElements>(update_gathered, finish_gathered);

constexpr AggregateCode kGatherArrays =
    sequential_code<GatheredElements>(update_arrays, finish_gathered);

constexpr AggregateSpec kArrayAggregates[] = {
    non_strict_aggregate(aggregate(
        4053, "array_agg(anyarray) -> anyarray", kGatherArrays,
        "Collects input arrays of equal dimensions into an array with one more dimension.",
        {"SELECT array_agg(x) FROM (VALUES (ARRAY[1,2]), (ARRAY[3,4])) t(x)", "{{1,2},{3,4}}"})),
    non_strict_aggregate(
        aggregate(2335, "array_agg(anynonarray) -> anyarray", kGather,
                  "Collects all input values, including nulls, into an array.",
                  {"SELECT array_agg(x) FROM (VALUES (1), (NULL), (2)) t(x)", "{1,NULL,2}"})),
};

}  // namespace

std::span<const AggregateSpec> array_aggregates() {
    return kArrayAggregates;
}

}  // namespace aerolith
