#include "types/array/array.h"
#include "types/array/array_text.h"
#include "types/array/stacked_arrays.h"
#include "types/behaviours.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

constexpr std::size_t kMaxElements = 134217727;

/// Parses the binary wire format: ndim, flags, element type, the size and lower bound of each dimension, and the
/// length-prefixed elements. All integers are big endian.
Status receive_array(std::string_view wire, Oid element, std::int32_t typmod, std::string& bytes) {
    const auto dimension_count = TRY(take_wire_number<std::int32_t>(wire));
    const auto flags = TRY(take_wire_number<std::int32_t>(wire));
    const auto type = TRY(take_wire_number<Oid>(wire));
    if (dimension_count < 0)
        return error(SqlState::kInvalidBinaryRepresentation, "invalid number of dimensions: {}",
                     dimension_count);
    if (dimension_count > kMaxArrayDimensions)
        return too_many_dimensions(static_cast<std::size_t>(dimension_count));
    if (flags != 0 && flags != 1)
        return Error(SqlState::kInvalidBinaryRepresentation, "invalid array flags");
    if (type != element) {
        return error(SqlState::kDatatypeMismatch,
                     "binary data has array element type {} ({}) instead of expected {} ({})", type,
                     format_type({type, -1}), element, format_type({element, -1}));
    }
    std::vector<ArrayDimension> dimensions(static_cast<std::size_t>(dimension_count));
    std::size_t count = dimension_count ? 1 : 0;
    for (ArrayDimension& dimension : dimensions) {
        dimension.size = TRY(take_wire_number<std::int32_t>(wire));
        dimension.lower = TRY(take_wire_number<std::int32_t>(wire));
        if (dimension.size < 0) return invalid_binary();
        if (std::int64_t{dimension.lower} + dimension.size > INT32_MAX)
            return error(SqlState::kProgramLimitExceeded, "array lower bound is too large: {}",
                         dimension.lower);
        count *= static_cast<std::size_t>(dimension.size);
        if (count > kMaxElements) return array_too_large();
    }
    if (count * 4 > wire.size()) return truncated_binary();
    const TypeInfo& info = type_info(element);
    ArrayBuilder builder(element);
    std::string value;
    for (std::size_t at = 0; at < count; ++at) {
        const auto size = TRY(take_wire_number<std::int32_t>(wire));
        if (size < 0) {
            builder.add_null();
            continue;
        }
        value.clear();
        std::string_view element_wire = TRY(take_wire_bytes(wire, static_cast<std::size_t>(size)));
        Result<Datum> datum = info.receive(element_wire, typmod, value);
        if (!datum.ok() && datum.error().reason() == ErrorReason::kBinaryLength) {
            return error(SqlState::kInvalidBinaryRepresentation,
                         "improper binary format in array element {}", at + 1);
        }
        if (!datum.ok()) return datum.take_error();
        builder.add(info.result_datum(*datum, value));
    }
    if (!wire.empty()) return invalid_binary();
    if (!count) dimensions.clear();
    builder.finish(dimensions, bytes);
    return {};
}

void send_array(Datum value, std::string& out) {
    ArrayView array(value.as<std::string_view>());
    append_big(out, static_cast<std::uint32_t>(array.dimension_count()));
    bool has_nulls = value.as<std::string_view>()[5] != 0;
    append_big(out, static_cast<std::uint32_t>(has_nulls));
    append_big(out, array.element_type());
    for (const ArrayDimension& dimension : array.dimensions()) {
        append_big(out, dimension.size);
        append_big(out, dimension.lower);
    }
    ArrayView::Cursor cursor = array.elements();
    while (cursor.next()) {
        if (cursor.is_null()) {
            append_big(out, std::int32_t{-1});
            continue;
        }
        std::size_t at = out.size();
        append_big(out, std::uint32_t{0});
        array.element_info().send(cursor.datum(), out);
        std::uint32_t size = byte_swap(static_cast<std::uint32_t>(out.size() - at - 4));
        store_little(out.data() + at, size);
    }
}

void print_array_datum(Datum value, const FormatSettings& settings, std::string& out) {
    print_array(value.as<std::string_view>(), settings, out);
}

/// Prints an int2vector or oidvector as numbers separated by spaces.
void print_number_vector(Datum value, const FormatSettings& settings, std::string& out) {
    ArrayView array(value.as<std::string_view>());
    ArrayView::Cursor cursor = array.elements();
    for (bool first = true; cursor.next(); first = false) {
        if (!first) out += ' ';
        array.element_info().print(cursor.datum(), settings, out);
    }
}

int compare_array_datums(Datum left, Datum right) {
    return compare_arrays(left.as<std::string_view>(), right.as<std::string_view>());
}

std::uint64_t hash_array(Datum value) {
    ArrayView array(value.as<std::string_view>());
    std::uint64_t hash = 1;
    ArrayView::Cursor cursor = array.elements();
    while (cursor.next())
        hash = hash * 31 + (cursor.is_null() ? 0 : array.element_info().hash(cursor.datum()));
    return hash_integer(hash);
}

void encode_array_key(Datum value, std::string& out) {
    const auto append_element = [](Oid type, Datum element, std::string& key) {
        type_info(type).encode_key(element, key);
    };
    append_array_key(value, append_element, out);
}

Result<Datum> parse_array_datum(const TypeInfo& type, std::string_view text, std::int32_t typmod,
                                const FormatSettings& settings, std::string& bytes) {
    TRY(parse_array(text, type.element, typmod, settings, bytes));
    return Datum();
}
Result<Datum> receive_array_datum(const TypeInfo& type, std::string_view wire, std::int32_t typmod,
                                  std::string& bytes) {
    TRY(receive_array(wire, type.element, typmod, bytes));
    return Datum();
}

Result<Datum> apply_to_elements(const TypeInfo& type, Datum value, std::int32_t typmod,
                                bool is_explicit, std::string& bytes) {
    ArrayView array(value.as<std::string_view>());
    const TypeInfo& info = type_info(type.element);
    ArrayBuilder builder(type.element);
    ArrayView::Cursor cursor = array.elements();
    std::string fitted_bytes;
    while (cursor.next()) {
        if (cursor.is_null()) {
            builder.add_null();
            continue;
        }
        fitted_bytes.clear();
        Datum fitted = TRY(info.apply_typmod(cursor.datum(), typmod, is_explicit, fitted_bytes));
        builder.add(info.result_datum(fitted, fitted_bytes));
    }
    builder.finish(array.dimensions(), bytes);
    return Datum();
}

/// An int2vector or oidvector has one dimension that starts at 0, and no NULLs.
Result<Datum> receive_number_vector(const TypeInfo& type, std::string_view wire, std::int32_t,
                                    std::string& bytes) {
    std::string stored;
    TRY(receive_array(wire, type.element, -1, stored));
    const ArrayView array(stored);
    bool is_valid = array.dimension_count() == 0 ||
                    (array.dimension_count() == 1 && array.dimensions()[0].lower == 0);
    for (ArrayView::Cursor at = array.elements(); is_valid && at.next();) is_valid = !at.is_null();
    if (!is_valid)
        return error(SqlState::kInvalidBinaryRepresentation, "invalid {} data", type.name);
    bytes += stored;
    return Datum();
}

Result<Datum> parse_vector(const TypeInfo& type, std::string_view text, std::int32_t,
                           const FormatSettings& settings, std::string& bytes) {
    TRY(parse_number_vector(text, type.element, type.element == type_oid::kOid ? "oid" : "smallint",
                            settings, bytes));
    return Datum();
}

}  // namespace

void describe_array(TypeInfo& type, const TypeInfo& element) {
    type.physical = Physical::kBytes;
    type.print = print_array_datum;
    if (element.send) type.send = send_array;
    if (element.parse) type.parse = parse_array_datum;
    if (element.receive) type.receive = receive_array_datum;
    if (element.apply_typmod) type.apply_typmod = apply_to_elements;
    if (element.compare) type.compare = compare_array_datums;
    if (element.hash) type.hash = hash_array;
    if (element.encode_key) type.encode_key = encode_array_key;
    type.print_typmod = element.print_typmod;
    type.parse_typmod = element.parse_typmod;
}

void describe_number_vector(TypeInfo& type) {
    type.physical = Physical::kBytes;
    type.parse = parse_vector;
    type.receive = receive_number_vector;
    type.print = print_number_vector;
    type.send = send_array;
    type.compare = compare_array_datums;
    type.hash = hash_array;
    type.encode_key = encode_array_key;
}

/// Unlike arrays, oidvectors are ordered by their length first.
void describe_oid_vector(TypeInfo& type) {
    describe_number_vector(type);
    static constexpr auto kLengthOf = [](Datum vector) {
        return static_cast<std::uint32_t>(ArrayView(vector.as<std::string_view>()).size());
    };
    type.compare = [](Datum left, Datum right) {
        if (kLengthOf(left) == kLengthOf(right)) return compare_array_datums(left, right);
        return kLengthOf(left) < kLengthOf(right) ? -1 : 1;
    };
    type.encode_key = [](Datum vector, std::string& out) {
        append_big(out, kLengthOf(vector));
        encode_array_key(vector, out);
    };
}

/// Key format: 02 and the element's key for each element, 03 for a NULL, and 01 as terminator. The dimensions follow to
/// distinguish arrays with equal elements.
void append_array_key(Datum value, void (*append_element)(Oid, Datum, std::string&),
                      std::string& out) {
    ArrayView array(value.as<std::string_view>());
    ArrayView::Cursor cursor = array.elements();
    while (cursor.next()) {
        if (cursor.is_null()) {
            out += '\3';
            continue;
        }
        out += '\2';
        append_element(array.element_type(), cursor.datum(), out);
    }
    out += '\1';
    out += static_cast<char>(array.dimension_count());
    for (const ArrayDimension& dimension : array.dimensions()) {
        append_signed_key(dimension.size, out);
        append_signed_key(dimension.lower, out);
    }
}

}  // namespace aerolith
