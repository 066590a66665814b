#include "functions/argument_row.h"
#include "functions/array/null_elements.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/array/stacked_arrays.h"
#include "types/large_value.h"
#include "types/numeric/numeric.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// Implements pg_column_size: the type's length if it is fixed, otherwise the data plus PostgreSQL's varlena header.
/// With `is_stored`, a value can be a ValueReference; see the rule read_value_parts.
template <bool is_stored>
Status column_size(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                   Vector& out) {
    const TypeInfo& info = type_info(arguments[0].type().oid);
    for (std::size_t row = 0; row < count; ++row) {
        if (arguments[0].is_null(row)) {
            out.set_null(row);
            continue;
        }
        std::int64_t size = info.length;
        if (info.length < 0) {
            const auto value = arguments[0].at(row).as<std::string_view>();
            const auto bytes = static_cast<std::int64_t>(is_stored && ValueReference::matches(value)
                                                             ? ValueReference::decode(value).size
                                                             : value.size());
            size = bytes + (bytes < 127 ? 1 : 4);
        }
        out.set(row, Datum::of<std::int32_t>(static_cast<std::int32_t>(size)));
    }
    return {};
}

/// A value in memory is not compressed. The rule expose_compression replaces calls for columns.
Status compression_in_memory(EvalContext&, std::span<const Vector>, std::size_t count,
                             Vector& out) {
    for (std::size_t row = 0; row < count; ++row) out.set_null(row);
    return {};
}

/// The argument is a variable-length column in its stored form.
Status stored_compression(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                          Vector& out) {
    for (std::size_t row = 0; row < count; ++row) {
        const std::string_view stored =
            arguments[0].is_null(row) ? "" : arguments[0].at(row).as<std::string_view>();
        const Compression method = ValueReference::matches(stored)
                                       ? ValueReference::decode(stored).compression
                                       : Compression::kNone;
        if (method == Compression::kNone)
            out.set_null(row);
        else
            out.set(row,
                    Datum::of<std::string_view>(method == Compression::kZstd ? "zstd" : "lz4"));
    }
    return {};
}

Error nested_dimensions() {
    return Error(SqlState::kArraySubscriptError, "wrong number of array subscripts")
        .detail("Dimension array must be one dimensional.");
}

/// Implements array_fill. The arguments are the element, the dimensions and, optionally, the lower bounds.
Status fill_array(const ArgumentRow& call, std::string& out) {
    if (call.is_null(1) || (call.size() > 2 && call.is_null(2))) {
        return Error(SqlState::kNullValueNotAllowed,
                     "dimension array or low bound array cannot be null");
    }
    std::vector<ArrayDimension> dimensions;
    ArrayView sizes(call.bytes(1));
    if (sizes.dimension_count() > 1) return nested_dimensions();
    for (ArrayView::Cursor size = sizes.elements(); size.next();) {
        if (size.is_null())
            return Error(SqlState::kNullValueNotAllowed, "dimension values cannot be null");
        dimensions.push_back({size.datum().as<std::int32_t>(), 1});
    }
    if (dimensions.size() > static_cast<std::size_t>(kMaxArrayDimensions))
        return too_many_dimensions(dimensions.size());
    if (call.size() > 2) {
        ArrayView lower(call.bytes(2));
        if (lower.dimension_count() > 1) return nested_dimensions();
        if (has_null_element(lower))
            return Error(SqlState::kNullValueNotAllowed, "dimension values cannot be null");
        if (lower.size() != dimensions.size()) {
            return Error(SqlState::kArraySubscriptError, "wrong number of array subscripts")
                .detail("Low bound array has different size than dimensions array.");
        }
        std::size_t at = 0;
        for (ArrayView::Cursor bound = lower.elements(); bound.next();)
            dimensions[at++].lower = bound.datum().as<std::int32_t>();
    }
    std::size_t total = 1;
    for (const ArrayDimension& dimension : dimensions) {
        if (dimension.size < 0 || (total *= static_cast<std::size_t>(dimension.size)) > 134217727) {
            return Error(SqlState::kProgramLimitExceeded,
                         "array size exceeds the maximum allowed (134217727)");
        }
    }
    for (const ArrayDimension& dimension : dimensions) {
        if (std::int64_t{dimension.lower} + dimension.size > INT32_MAX)
            return error(SqlState::kProgramLimitExceeded, "array lower bound is too large: {}",
                         dimension.lower);
    }
    ArrayBuilder builder(type_info(call.result_type).element);
    for (std::size_t i = 0; i < total && !dimensions.empty(); ++i) {
        if (call.is_null(0))
            builder.add_null();
        else
            builder.add(call.datum(0));
    }
    if (total == 0) dimensions.clear();
    builder.finish(dimensions, out);
    return {};
}

/// Implements OVERLAPS. The endpoints of a period may be given in either order; if one is NULL, only the other is
/// known.
Status overlaps(EvalContext&, std::span<const Vector> arguments, std::size_t count, Vector& out) {
    const TypeInfo& info = type_info(arguments[0].type().oid);
    for (std::size_t row = 0; row < count; ++row) {
        struct End {
            bool is_null;
            Datum at;
        };
        auto end = [&](std::size_t i) {
            return End{arguments[i].is_null(row),
                       arguments[i].is_null(row) ? Datum() : arguments[i].at(row)};
        };
        auto less = [&](const End& a, const End& b) { return info.compare(a.at, b.at) < 0; };
        End from[2] = {end(0), end(2)}, to[2] = {end(1), end(3)};
        bool unknown = false;
        for (int i = 0; i < 2; ++i) {
            if (from[i].is_null) std::swap(from[i], to[i]);
            unknown = unknown || from[i].is_null;
            if (!to[i].is_null && !from[i].is_null && less(to[i], from[i]))
                std::swap(from[i], to[i]);
        }
        if (unknown) {
            out.set_null(row);
            continue;
        }
        int early = less(from[1], from[0]) ? 1 : 0, late = 1 - early;
        bool same_start = !less(from[0], from[1]) && !less(from[1], from[0]);
        if (same_start) {
            if (to[0].is_null || to[1].is_null)
                out.set_null(row);
            else
                out.set(row, Datum::of<bool>(true));
        } else if (!to[early].is_null && less(from[late], to[early])) {
            out.set(row, Datum::of<bool>(true));
        } else if (to[early].is_null || to[late].is_null) {
            out.set_null(row);
        } else {
            out.set(row, Datum::of<bool>(false));
        }
    }
    return {};
}

constexpr FunctionSpec kSmallFunctions[] = {
    stable(function(1269, "pg_column_size(\"any\") -> integer", column_size<false>,
                    "Number of bytes used to store a value.", {"SELECT pg_column_size(1)", "4"})),
    internal(kStoredSizeFunction, "aerolith.stored_column_size(\"any\") -> integer",
             column_size<true>),
    stable(function(kColumnCompressionFunction, "pg_column_compression(\"any\") -> text",
                    compression_in_memory,
                    "Compression method of a stored value, or null if it is not compressed.",
                    {"SELECT pg_column_compression(1) IS NULL", "t"})),
    stable(internal(kStoredCompressionFunction, "aerolith.stored_compression(\"any\") -> text",
                    stored_compression)),
    on_null(function(1193, "array_fill(anyelement, integer[]) -> anyarray", row_by_row<fill_array>,
                     "Creates an array of the given dimensions, filled with one value.",
                     {"SELECT array_fill(7, array[2])", "{7,7}"})),
    on_null(function(
        1286, "array_fill(anyelement, integer[], integer[]) -> anyarray", row_by_row<fill_array>,
        "Creates an array of the given dimensions and lower bounds, filled with one value.",
        {"SELECT array_fill(7, array[2], array[2])", "[2:3]={7,7}"})),
    on_null(internal(2041,
                     "overlaps(timestamp without time zone, timestamp without time zone, timestamp "
                     "without time zone, timestamp without time zone) -> boolean",
                     overlaps)),
    on_null(internal(1304,
                     "overlaps(timestamp with time zone, timestamp with time zone, timestamp with "
                     "time zone, timestamp with time zone) -> boolean",
                     overlaps)),
    on_null(internal(1271,
                     "overlaps(time with time zone, time with time zone, time with time zone, time "
                     "with time zone) -> boolean",
                     overlaps)),
    on_null(internal(1308,
                     "overlaps(time without time zone, time without time zone, time without time "
                     "zone, time without time zone) -> boolean",
                     overlaps)),
};

}  // namespace

std::span<const FunctionSpec> small_functions() {
    return kSmallFunctions;
}

}  // namespace aerolith
