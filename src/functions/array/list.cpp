#include "common/bytes.h"
#include "common/long_value.h"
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
    auto tail = [](const std::vector<ArrayDimension>& all) {
        std::vector<std::int32_t> sizes;
        for (std::size_t at = 1; at < all.size(); ++at) sizes.push_back(all[at].size);
        return sizes;
    };
    auto sizes = [](const std::vector<ArrayDimension>& all) {
        std::vector<std::int32_t> result;
        result.reserve(all.size());
        for (const ArrayDimension& dimension : all) result.push_back(dimension.size);
        return result;
    };
    if (l.size() == r.size()) {
        if (tail(l) != tail(r))
            return incompatible(
                "Arrays with differing element dimensions are not compatible for concatenation.");
        dimensions = l;
        dimensions[0].size += r[0].size;
    } else if (l.size() == r.size() + 1) {
        if (tail(l) != sizes(r))
            return incompatible(
                "Arrays with differing dimensions are not compatible for concatenation.");
        dimensions = l;
        dimensions[0].size += 1;
    } else if (r.size() == l.size() + 1) {
        if (tail(r) != sizes(l))
            return incompatible(
                "Arrays with differing dimensions are not compatible for concatenation.");
        dimensions = r;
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

Status array_cat(EvalContext&, std::span<const Vector> arguments, std::size_t count, Vector& out) {
    std::string bytes;
    for (std::size_t row = 0; row < count; ++row) {
        bool left_null = arguments[0].is_null(row), right_null = arguments[1].is_null(row);
        if (left_null && right_null) {
            out.set_null(row);
            continue;
        }
        bytes.clear();
        if (left_null || right_null)
            bytes = arguments[left_null].at(row).as<Bytes>();
        else
            TRY(concatenate_arrays(arguments[0].at(row).as<Bytes>(),
                                   arguments[1].at(row).as<Bytes>(), bytes));
        out.set(row, Datum::of<Bytes>(bytes));
    }
    return {};
}

/// array_append (element second) and array_prepend (element first); a NULL array is an empty one.
template <bool append>
Status add_element(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                   Vector& out) {
    const Vector& arrays = arguments[append ? 0 : 1];
    const Vector& elements = arguments[append ? 1 : 0];
    Oid element = type_info(out.type().oid).element;
    std::string bytes;
    for (std::size_t row = 0; row < count; ++row) {
        ArrayBuilder builder(element);
        std::vector<ArrayDimension> dimensions{{1, 1}};
        auto add = [&] {
            elements.is_null(row) ? builder.add_null() : builder.add(elements.at(row));
        };
        if (!append) add();
        if (!arrays.is_null(row)) {
            ArrayView array(arrays.at(row).as<Bytes>());
            if (array.dimension_count() > 1)
                return Error(SqlState::kDataException,
                             "argument must be empty or one-dimensional array");
            if (array.dimension_count()) {
                dimensions = array.dimensions();
                if (std::int64_t{dimensions[0].lower} + ++dimensions[0].size > INT32_MAX)
                    return error(SqlState::kProgramLimitExceeded,
                                 "array lower bound is too large: {}", dimensions[0].lower);
            }
            add_all(array, builder);
        }
        if (append) add();
        bytes.clear();
        builder.finish(dimensions, bytes);
        out.set(row, Datum::of<Bytes>(bytes));
    }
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
Status assign_shape_part(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                         Vector& out) {
    const Vector &shapes = arguments[0], &parts = arguments[1];
    for (std::size_t row = 0; row < count; ++row) {
        const ArrayView places(arguments[2].at(row).as<Bytes>());
        ArrayView::Cursor place = places.elements();
        std::int64_t index = 0;
        for (; place.next(); index = place.datum().as<std::int32_t>())
            if (place.is_null()) return null_subscript();
        if (shapes.is_null(row)) {
            out.set_null(row);
            continue;
        }
        std::string shape(shapes.at(row).as<Bytes>()), part;
        if (!parts.is_null(row)) {
            if (parts.physical() == Physical::kBytes)
                part = parts.at(row).as<Bytes>();
            else
                append_little(part, parts.at(row).as<double>());
            if (places.size() != 1)
                return Error(SqlState::kArraySubscriptError, "wrong number of array subscripts");
            if (index < 0 || index >= std::ssize(shape) / std::ssize(part))
                return Error(SqlState::kArraySubscriptError, "array subscript out of range");
            shape.replace(static_cast<std::size_t>(index) * part.size(), part.size(), part);
        }
        out.set(row, Datum::of<Bytes>(shape));
    }
    return {};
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

Status array_to_text(EvalContext& context, std::span<const Vector> arguments, std::size_t count,
                     Vector& out) {
    std::string text;
    for (std::size_t row = 0; row < count; ++row) {
        if (arguments[0].is_null(row) || arguments[1].is_null(row)) {
            out.set_null(row);
            continue;
        }
        text.clear();
        ArrayView array(arguments[0].at(row).as<Bytes>());
        Bytes delimiter = arguments[1].at(row).as<Bytes>();
        // Reserve the space up front, because the reallocation of a very large string cannot be canceled.
        if (array.size() > 1)
            text.reserve(std::min((array.size() - 1) * delimiter.size(), kMaxArrayBytes));
        bool shows_nulls = arguments.size() == 3 && !arguments[2].is_null(row), first = true;
        ArrayView::Cursor cursor = array.elements();
        while (cursor.next()) {
            if (cursor.is_null() && !shows_nulls) continue;
            if (text.size() + delimiter.size() > kMaxArrayBytes)
                return Error(SqlState::kProgramLimitExceeded, "out of memory");
            stop_point_for_bytes(text.size(), text.size() + delimiter.size());
            if (!first) text += delimiter;
            first = false;
            if (cursor.is_null())
                text += arguments[2].at(row).as<Bytes>();
            else
                array.element_info().print(cursor.datum(), context.format(), text);
        }
        out.set(row, Datum::of<Bytes>(text));
    }
    return {};
}

Status text_to_array(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                     Vector& out) {
    std::string bytes;
    for (std::size_t row = 0; row < count; ++row) {
        if (arguments[0].is_null(row)) {
            out.set_null(row);
            continue;
        }
        ArrayBuilder builder(type_oid::kText);
        Bytes text = arguments[0].at(row).as<Bytes>();
        auto add = [&](Bytes part) {
            bool is_null = arguments.size() == 3 && !arguments[2].is_null(row) &&
                           part == arguments[2].at(row).as<Bytes>();
            if (is_null)
                builder.add_null();
            else
                builder.add(Datum::of(part));
        };
        if (text.empty()) {
        } else if (arguments[1].is_null(row)) {  // a NULL delimiter splits into characters
            for (std::size_t at = 0; at < text.size();) {
                std::size_t length = 1;
                while (at + length < text.size() && (text[at + length] & 0xC0) == 0x80) ++length;
                add(text.substr(at, length));
                at += length;
            }
        } else if (Bytes delimiter = arguments[1].at(row).as<Bytes>(); delimiter.empty()) {
            add(text);
        } else {
            for (std::size_t at = 0;;) {
                std::size_t end = find_part(text, delimiter, at);
                add(text.substr(at, end - at));
                if (end == text.npos) break;
                at = end + delimiter.size();
            }
        }
        bytes.clear();
        builder.finish(bytes);
        out.set(row, Datum::of<Bytes>(bytes));
    }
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
                     assign_shape_part)),
    internal(15908, "aerolith_fixed_array(line) -> double precision[]",
             vectorise<shape_parts<type_oid::kFloat8>>),
    on_null(internal(15912, "aerolith_shape_assign(line, double precision, integer[]) -> line",
                     assign_shape_part)),
    internal(15909, "aerolith_fixed_array(lseg) -> point[]", vectorise<shape_parts<kPointPart>>),
    on_null(internal(15913, "aerolith_shape_assign(lseg, point, integer[]) -> lseg",
                     assign_shape_part)),
    internal(15910, "aerolith_fixed_array(box) -> point[]", vectorise<shape_parts<kPointPart>>),
    on_null(
        internal(15914, "aerolith_shape_assign(box, point, integer[]) -> box", assign_shape_part)),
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
                     add_element<true>, "Appends an element to an array.",
                     {"SELECT array_append(ARRAY[1,2], 3)", "{1,2,3}"})),
    on_null(function(379, "array_prepend(anycompatible, anycompatiblearray) -> anycompatiblearray",
                     add_element<false>, "Prepends an element to an array.",
                     {"SELECT array_prepend(1, ARRAY[2,3])", "{1,2,3}"})),
    on_null(function(383, "array_cat(anycompatiblearray, anycompatiblearray) -> anycompatiblearray",
                     array_cat, "Concatenates two arrays.",
                     {"SELECT array_cat(ARRAY[1,2,3], ARRAY[4,5])", "{1,2,3,4,5}"})),
    format_dependent(
        function(395, "array_to_string(anyarray, text) -> text", array_to_text,
                 "Joins the non-null array elements into a string, separated by a delimiter.",
                 {"SELECT array_to_string(ARRAY[1,2,3], ',')", "1,2,3"})),
    on_null(format_dependent(function(
        384, "array_to_string(anyarray, text, text) -> text", array_to_text,
        "Joins the array elements into a delimited string, writing the third argument for nulls.",
        {"SELECT array_to_string(ARRAY[1,2,3,NULL,5], ',', '*')", "1,2,3,*,5"}))),
    on_null(function(394, "string_to_array(text, text) -> text[]", text_to_array,
                     "Splits a string into an array at a delimiter.",
                     {"SELECT string_to_array('xx~~yy~~zz', '~~')", "{xx,yy,zz}"})),
    on_null(function(376, "string_to_array(text, text, text) -> text[]", text_to_array,
                     "Splits a string into an array at a delimiter; fields equal to the third "
                     "argument become null.",
                     {"SELECT string_to_array('xx~~yy~~zz', '~~', 'yy')", "{xx,NULL,zz}"})),
};

}  // namespace

std::span<const FunctionSpec> array_functions() {
    return kArrayFunctions;
}

}  // namespace aerolith
