#include "common/bytes.h"
#include "common/stop_point.h"
#include "functions/argument_row.h"
#include "functions/array/slice_bounds.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/text/text_functions.h"
#include "types/array/array.h"

namespace aerolith {
namespace {

using Bytes = std::string_view;

std::optional<std::int32_t> array_length(Bytes bytes, std::int32_t dimension) {
    ArrayView array(bytes);
    if (dimension < 1 || static_cast<std::size_t>(dimension) > array.dimension_count())
        return std::nullopt;
    return array.dimension(static_cast<std::size_t>(dimension - 1)).size;
}
std::optional<std::int32_t> array_lower(Bytes bytes, std::int32_t dimension) {
    ArrayView array(bytes);
    if (dimension < 1 || static_cast<std::size_t>(dimension) > array.dimension_count())
        return std::nullopt;
    return array.dimension(static_cast<std::size_t>(dimension - 1)).lower;
}
std::optional<std::int32_t> array_upper(Bytes bytes, std::int32_t dimension) {
    auto size = array_length(bytes, dimension);
    if (!size) return std::nullopt;
    return *array_lower(bytes, dimension) + *size - 1;
}
std::optional<std::int32_t> array_ndims(Bytes bytes) {
    ArrayView array(bytes);
    if (!array.dimension_count()) return std::nullopt;
    return static_cast<std::int32_t>(array.dimension_count());
}
bool array_dims(Bytes bytes, std::string& out) {
    ArrayView array(bytes);
    for (const ArrayDimension& dimension : array.dimensions())
        fmt::format_to(std::back_inserter(out), "[{}:{}]", dimension.lower,
                       dimension.lower + dimension.size - 1);
    return array.dimension_count() > 0;
}
std::int32_t cardinality(Bytes bytes) {
    return static_cast<std::int32_t>(ArrayView(bytes).size());
}

void add_all(const ArrayView& array, ArrayBuilder& builder) {
    ArrayView::Cursor cursor = array.elements();
    while (cursor.next()) {
        if (cursor.is_null())
            builder.add_null();
        else
            builder.add(cursor.datum());
    }
}

/// array_cat: joins along the first dimension; an array one dimension lower counts as one row.
Status concatenate_arrays(Bytes left_bytes, Bytes right_bytes, std::string& out) {
    ArrayView left(left_bytes), right(right_bytes);
    if (!left.dimension_count() || !right.dimension_count()) {
        out.append(left.dimension_count() ? left_bytes : right_bytes);
        return {};
    }
    std::vector<ArrayDimension> l = left.dimensions(), r = right.dimensions(), dimensions;
    auto incompatible = [&](std::string detail) {
        return Error(SqlState::kArraySubscriptError, "cannot concatenate incompatible arrays")
            .detail(std::move(detail));
    };
    auto have_equal_sizes = [](std::span<const ArrayDimension> a,
                               std::span<const ArrayDimension> b) {
        return std::ranges::equal(a, b, {}, &ArrayDimension::size, &ArrayDimension::size);
    };
    if (l.size() == r.size()) {
        if (!have_equal_sizes(std::span(l).subspan(1), std::span(r).subspan(1)))
            return incompatible(
                "Arrays with differing element dimensions are not compatible for concatenation.");
        dimensions = l;
        dimensions[0].size += r[0].size;
    } else if (l.size() == r.size() + 1 || r.size() == l.size() + 1) {
        dimensions = l.size() > r.size() ? l : r;
        if (!have_equal_sizes(std::span(dimensions).subspan(1), l.size() > r.size() ? r : l))
            return incompatible(
                "Arrays with differing dimensions are not compatible for concatenation.");
        dimensions[0].size += 1;
    } else {
        return incompatible(
            fmt::format("Arrays of {} and {} dimensions are not compatible for concatenation.",
                        l.size(), r.size()));
    }
    ArrayBuilder builder(left.element_type());
    add_all(left, builder);
    add_all(right, builder);
    builder.finish(dimensions, out);
    return {};
}

Result<bool> array_cat(const ArgumentRow& call, std::string& out) {
    if (call.is_null(0) && call.is_null(1)) return false;
    if (call.is_null(0) || call.is_null(1))
        out = call.bytes(call.is_null(0) ? 1 : 0);
    else
        TRY(concatenate_arrays(call.bytes(0), call.bytes(1), out));
    return true;
}

/// array_append (element second) and array_prepend (element first); a NULL array is an empty one.
template <bool append>
Status add_element(const ArgumentRow& call, std::string& out) {
    constexpr std::size_t kArray = append ? 0 : 1, kElement = 1 - kArray;
    ArrayBuilder builder(type_info(call.result_type).element);
    std::vector<ArrayDimension> dimensions{{1, 1}};
    auto add = [&] {
        call.is_null(kElement) ? builder.add_null() : builder.add(call.datum(kElement));
    };
    if (!append) add();
    if (!call.is_null(kArray)) {
        ArrayView array(call.bytes(kArray));
        if (array.dimension_count() > 1)
            return Error(SqlState::kDataException,
                         "argument must be empty or one-dimensional array");
        if (array.dimension_count()) {
            dimensions = array.dimensions();
            if (std::int64_t{dimensions[0].lower} + ++dimensions[0].size > INT32_MAX)
                return error(SqlState::kProgramLimitExceeded, "array lower bound is too large: {}",
                             dimensions[0].lower);
        }
        add_all(array, builder);
    }
    if (append) add();
    builder.finish(dimensions, out);
    return {};
}

Error null_subscript() {
    return Error(SqlState::kNullValueNotAllowed, "array subscript in assignment must not be null");
}

constexpr Oid kPointPart = 600;

/// Returns the coordinates or points of a geometric value as an array with lower bound 0.
template <Oid part>
void shape_parts(Bytes shape, std::string& out) {
    constexpr std::size_t kWidth = (part == kPointPart ? 2 : 1) * sizeof(double);
    ArrayBuilder parts(part);
    for (; !shape.empty(); shape.remove_prefix(kWidth))
        parts.add(part == kPointPart ? Datum::of<Bytes>(shape.substr(0, kWidth))
                                     : Datum::of(load_little<double>(shape.data())));
    parts.finish({{static_cast<std::int32_t>(parts.size()), 0}}, out);
}

/// Returns the 64 bytes in which PostgreSQL stores a name, as an array with lower bound 0.
void name_bytes(Bytes name, std::string& out) {
    constexpr std::size_t kStoredBytes = 64;
    ArrayBuilder bytes(type_oid::kChar);
    for (std::size_t at = 0; at < kStoredBytes; ++at)
        bytes.add(Datum::of<Bytes>(name.substr(std::min(at, name.size()), 1)));
    bytes.finish({{kStoredBytes, 0}}, out);
}

/// Implements UPDATE t SET shape[i] = v. The shape is unchanged if it or v is NULL.
Result<bool> assign_shape_part(const ArgumentRow& call, std::string& out) {
    const ArrayView places(call.bytes(2));
    ArrayView::Cursor place = places.elements();
    std::int64_t index = 0;
    for (; place.next(); index = place.datum().as<std::int32_t>())
        if (place.is_null()) return null_subscript();
    if (call.is_null(0)) return false;
    out = call.bytes(0);
    if (call.is_null(1)) return true;
    std::string part;
    if (call.vectors[1].physical() == Physical::kBytes)
        part = call.bytes(1);
    else
        append_little(part, call.datum(1).as<double>());
    if (places.size() != 1)
        return Error(SqlState::kArraySubscriptError, "wrong number of array subscripts");
    if (index < 0 || index >= std::ssize(out) / std::ssize(part))
        return Error(SqlState::kArraySubscriptError, "array subscript out of range");
    out.replace(static_cast<std::size_t>(index) * part.size(), part.size(), part);
    return true;
}

/// UPDATE t SET a[i] = v. A NULL array is an empty one.
Status assign_element(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                      Vector& out) {
    const Vector &arrays = arguments[0], &elements = arguments[1], &places = arguments[2];
    const Oid element = type_info(out.type().oid).element;
    std::string nothing, bytes;
    ArrayBuilder(element).finish(nothing);
    for (std::size_t row = 0; row < count; ++row) {
        std::vector<std::int32_t> subscripts;
        ArrayView::Cursor place = ArrayView(places.at(row).as<Bytes>()).elements();
        while (place.next()) {
            if (place.is_null()) return null_subscript();
            subscripts.push_back(place.datum().as<std::int32_t>());
        }
        const Value value =
            elements.is_null(row)
                ? Value::null({element})
                : Value::from({element}, physical_of_type(element), elements.at(row));
        bytes.clear();
        TRY(array_assign(arrays.is_null(row) ? Bytes(nothing) : arrays.at(row).as<Bytes>(),
                         subscripts, value, bytes));
        out.set(row, Datum::of<Bytes>(bytes));
    }
    return {};
}

Status assign_slice(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                    Vector& out) {
    std::string nothing, bytes;
    ArrayBuilder(type_info(out.type().oid).element).finish(nothing);
    for (std::size_t row = 0; row < count; ++row) {
        const Bytes array =
            arguments[0].is_null(row) ? Bytes(nothing) : arguments[0].at(row).as<Bytes>();
        if (arguments[1].is_null(row)) {  // changes nothing
            arguments[0].is_null(row) ? out.set_null(row) : out.set(row, Datum::of<Bytes>(array));
            continue;
        }
        std::vector<ArrayBounds> bounds;
        ArrayView::Cursor lower = ArrayView(arguments[2].at(row).as<Bytes>()).elements();
        ArrayView::Cursor upper = ArrayView(arguments[3].at(row).as<Bytes>()).elements();
        while (lower.next() && upper.next()) {
            if (lower.is_null() || upper.is_null()) return null_subscript();
            const auto from = lower.datum().as<std::int64_t>(),
                       to = upper.datum().as<std::int64_t>();
            bounds.push_back({static_cast<std::int32_t>(from), static_cast<std::int32_t>(to),
                              from != kOmittedBound, to != kOmittedBound});
        }
        bytes.clear();
        TRY(array_assign_slice(array, bounds, arguments[1].at(row).as<Bytes>(), bytes));
        out.set(row, Datum::of<Bytes>(bytes));
    }
    return {};
}

Status array_to_text(const ArgumentRow& call, std::string& out) {
    ArrayView array(call.bytes(0));
    Bytes delimiter = call.bytes(1);
    // Reserve the space up front, because the reallocation of a very large string cannot be canceled.
    if (array.size() > 1)
        out.reserve(std::min((array.size() - 1) * delimiter.size(), kMaxArrayBytes));
    bool shows_nulls = call.size() == 3 && !call.is_null(2), first = true;
    ArrayView::Cursor cursor = array.elements();
    WorkCounter work;
    while (cursor.next()) {
        if (cursor.is_null() && !shows_nulls) continue;
        if (out.size() + delimiter.size() > kMaxArrayBytes)
            return Error(SqlState::kProgramLimitExceeded, "out of memory");
        work.add(delimiter.size());
        if (!first) out += delimiter;
        first = false;
        if (cursor.is_null())
            out += call.bytes(2);
        else
            array.element_info().print(cursor.datum(), call.context.format(), out);
    }
    return {};
}

Status text_to_array(const ArgumentRow& call, std::string& out) {
    ArrayBuilder builder(type_oid::kText);
    const auto delimiter = call.is_null(1) ? std::nullopt : std::optional(call.bytes(1));
    each_field(call.bytes(0), delimiter, [&](Bytes part) {
        if (call.size() == 3 && !call.is_null(2) && part == call.bytes(2))
            builder.add_null();
        else
            builder.add(Datum::of(part));
    });
    builder.finish(out);
    return {};
}

Status trim_array(Bytes bytes, std::int32_t count, std::string& out) {
    ArrayView array(bytes);
    std::int32_t size = array.dimension_count() ? array.dimension(0).size : 0;
    if (count < 0 || count > size) {
        return error(SqlState::kArraySubscriptError,
                     "number of elements to trim must be between 0 and {}", size);
    }
    if (!size) {
        out.append(bytes);
        return {};
    }
    array_slice(bytes, {{0, array.dimension(0).lower + size - count - 1, false, true}}, out);
    return {};
}

/// Implements ARRAY[...]::oidvector and ::int2vector, whose lower bound is 0.
Status number_vector(Bytes bytes, std::string& out) {
    ArrayView array(bytes);
    if (array.dimension_count() != 1)
        return error(SqlState::kDatatypeMismatch, "array is not a valid {}vector",
                     array.element_type() == type_oid::kOid ? "oid" : "int2");
    ArrayBuilder builder(array.element_type());
    add_all(array, builder);
    builder.finish({{static_cast<std::int32_t>(array.size()), 0}}, out);
    return {};
}

constexpr FunctionSpec kArrayFunctions[] = {
    internal(15902, "aerolith_vector(oid[]) -> oidvector", vectorise<number_vector>),
    internal(15903, "aerolith_vector(smallint[]) -> int2vector", vectorise<number_vector>),
    on_null(internal(15904, "aerolith_array_assign(anyarray, anyelement, integer[]) -> anyarray",
                     assign_element)),
    on_null(internal(15905,
                     "aerolith_array_assign_slice(anyarray, anyarray, bigint[], bigint[]) -> "
                     "anyarray",
                     assign_slice)),
    internal(15907, "aerolith_fixed_array(point) -> double precision[]",
             vectorise<shape_parts<type_oid::kFloat8>>),
    on_null(internal(15911, "aerolith_shape_assign(point, double precision, integer[]) -> point",
                     row_by_row<assign_shape_part>)),
    internal(15908, "aerolith_fixed_array(line) -> double precision[]",
             vectorise<shape_parts<type_oid::kFloat8>>),
    on_null(internal(15912, "aerolith_shape_assign(line, double precision, integer[]) -> line",
                     row_by_row<assign_shape_part>)),
    internal(15909, "aerolith_fixed_array(lseg) -> point[]", vectorise<shape_parts<kPointPart>>),
    on_null(internal(15913, "aerolith_shape_assign(lseg, point, integer[]) -> lseg",
                     row_by_row<assign_shape_part>)),
    internal(15910, "aerolith_fixed_array(box) -> point[]", vectorise<shape_parts<kPointPart>>),
    on_null(internal(15914, "aerolith_shape_assign(box, point, integer[]) -> box",
                     row_by_row<assign_shape_part>)),
    internal(15915, "aerolith_fixed_array(name) -> \"char\"[]", vectorise<name_bytes>),
    function(2176, "array_length(anyarray, integer) -> integer", vectorise<array_length>,
             "Length of the given array dimension.", {"SELECT array_length(ARRAY[1,2,3], 1)", "3"}),
    function(2091, "array_lower(anyarray, integer) -> integer", vectorise<array_lower>,
             "Lower bound of the given array dimension.",
             {"SELECT array_lower('[0:2]={1,2,3}'::integer[], 1)", "0"}),
    function(2092, "array_upper(anyarray, integer) -> integer", vectorise<array_upper>,
             "Upper bound of the given array dimension.",
             {"SELECT array_upper(ARRAY[1,8,3,7], 1)", "4"}),
    function(748, "array_ndims(anyarray) -> integer", vectorise<array_ndims>,
             "Number of dimensions of an array.",
             {"SELECT array_ndims(ARRAY[[1,2,3], [4,5,6]])", "2"}),
    function(747, "array_dims(anyarray) -> text", vectorise<array_dims>,
             "Bounds of all dimensions of an array, as text.",
             {"SELECT array_dims(ARRAY[[1,2,3], [4,5,6]])", "[1:2][1:3]"}),
    function(3179, "cardinality(anyarray) -> integer", vectorise<cardinality>,
             "Total number of elements in an array.",
             {"SELECT cardinality(ARRAY[[1,2],[3,4]])", "4"}),
    function(6172, "trim_array(anyarray, integer) -> anyarray", vectorise<trim_array>,
             "Removes the given number of elements from the end of an array.",
             {"SELECT trim_array(ARRAY[1,2,3,4,5,6], 2)", "{1,2,3,4}"}),
    on_null(function(378, "array_append(anycompatiblearray, anycompatible) -> anycompatiblearray",
                     row_by_row<add_element<true>>, "Appends an element to an array.",
                     {"SELECT array_append(ARRAY[1,2], 3)", "{1,2,3}"})),
    on_null(function(379, "array_prepend(anycompatible, anycompatiblearray) -> anycompatiblearray",
                     row_by_row<add_element<false>>, "Prepends an element to an array.",
                     {"SELECT array_prepend(1, ARRAY[2,3])", "{1,2,3}"})),
    on_null(function(383, "array_cat(anycompatiblearray, anycompatiblearray) -> anycompatiblearray",
                     row_by_row<array_cat>, "Concatenates two arrays.",
                     {"SELECT array_cat(ARRAY[1,2,3], ARRAY[4,5])", "{1,2,3,4,5}"})),
    format_dependent(
        function(395, "array_to_string(anyarray, text) -> text", row_by_row<array_to_text, 2>,
                 "Joins the non-null array elements into a string, separated by a delimiter.",
                 {"SELECT array_to_string(ARRAY[1,2,3], ',')", "1,2,3"})),
    on_null(format_dependent(function(
        384, "array_to_string(anyarray, text, text) -> text", row_by_row<array_to_text, 2>,
        "Joins the array elements into a delimited string, writing the third argument for nulls.",
        {"SELECT array_to_string(ARRAY[1,2,3,NULL,5], ',', '*')", "1,2,3,*,5"}))),
    on_null(function(394, "string_to_array(text, text) -> text[]", row_by_row<text_to_array, 1>,
                     "Splits a string into an array at a delimiter.",
                     {"SELECT string_to_array('xx~~yy~~zz', '~~')", "{xx,yy,zz}"})),
    on_null(function(376, "string_to_array(text, text, text) -> text[]",
                     row_by_row<text_to_array, 1>,
                     "Splits a string into an array at a delimiter; fields equal to the third "
                     "argument become null.",
                     {"SELECT string_to_array('xx~~yy~~zz', '~~', 'yy')", "{xx,NULL,zz}"})),
};

}  // namespace

std::span<const FunctionSpec> array_functions() {
    return kArrayFunctions;
}

}  // namespace aerolith
