#include "types/record/record.h"

#include <cstring>
#include <optional>

#include "types/behaviours.h"
#include "types/type_info.h"
#include "types/type_parts.h"
#include "types/user_defined/user_defined_type.h"
#include "types/user_defined/value_order.h"

namespace aerolith {
namespace {

template <class T>
T take(std::string_view& bytes) {
    const T value = load_little<T>(bytes.data());
    bytes.remove_prefix(sizeof(T));
    return value;
}

std::string_view take_text(std::string_view& bytes) {
    auto size = take<std::uint32_t>(bytes);
    std::string_view text = bytes.substr(0, size);
    bytes.remove_prefix(size);
    return text;
}

bool needs_quotes(std::string_view text) {
    if (text.empty()) return true;
    for (char c : text) {
        if (c == '"' || c == '\\' || c == '(' || c == ')' || c == ',' || is_space(c)) return true;
    }
    return false;
}

void print_record(Datum value, const FormatSettings& settings, std::string& out) {
    out += '(';
    bool first = true;
    std::string text;
    for (const RecordField& field : read_record(value.as<std::string_view>())) {
        if (!first) out += ',';
        first = false;
        if (field.is_null) continue;
        text.clear();
        type_info(field.type).print(field.value, settings, text);
        if (needs_quotes(text))
            append_quoted_field(text, out);
        else
            out += text;
    }
    out += ')';
}

void send_record(Datum value, std::string& out) {
    std::vector<RecordField> fields = read_record(value.as<std::string_view>());
    append_big<std::int32_t>(out, static_cast<std::int32_t>(fields.size()));
    std::string bytes;
    for (const RecordField& field : fields) {
        append_big<std::uint32_t>(out, field.type);
        if (field.is_null) {
            append_big<std::int32_t>(out, -1);
            continue;
        }
        bytes.clear();
        type_info(field.type).send(field.value, bytes);
        append_big<std::int32_t>(out, static_cast<std::int32_t>(bytes.size()));
        out += bytes;
    }
}

Result<Datum> parse_record(std::string_view, std::int32_t, const FormatSettings&, std::string&) {
    return Error(SqlState::kFeatureNotSupported,
                 "input of anonymous composite types is not implemented");
}

/// Splits a record literal like PostgreSQL's record_in(): comma-separated fields in parentheses, where an empty field
/// is NULL.
Result<std::vector<std::optional<std::string>>> split_row_literal(std::string_view text,
                                                                  std::size_t count) {
    const auto malformed = [&](std::string detail) -> Error {
        return error(SqlState::kInvalidTextRepresentation, "malformed record literal: \"{}\"", text)
            .detail(std::move(detail));
    };
    std::string_view rest = text;
    const auto skip = [&](char c) {
        const bool is_there = rest.starts_with(c);
        if (is_there) rest.remove_prefix(1);
        return is_there;
    };
    while (!rest.empty() && is_space(rest[0])) rest.remove_prefix(1);
    if (!skip('(')) return malformed("Missing left parenthesis.");
    std::vector<std::optional<std::string>> fields(count);
    for (std::size_t i = 0; i < count; ++i) {
        if (i > 0 && !skip(',')) return malformed("Too few columns.");
        if (rest.starts_with(',') || rest.starts_with(')')) continue;
        if (!take_quoted_field(rest, ",)", fields[i].emplace()))
            return malformed("Unexpected end of input.");
    }
    if (rest.empty()) return malformed("Unexpected end of input.");
    if (!skip(')')) return malformed("Too many columns.");
    if (!trim_spaces(rest).empty()) return malformed("Junk after right parenthesis.");
    return fields;
}

Result<Datum> parse_row(const TypeInfo& type, std::string_view text, std::int32_t,
                        const FormatSettings& settings, std::string& bytes) {
    const std::vector<RowTypeField> fields = row_type_fields(type);
    const auto texts = TRY(split_row_literal(text, fields.size()));
    RecordBuilder builder(fields.size());
    for (std::size_t i = 0; i < fields.size(); ++i) {
        const TypeInfo& info = type_info(fields[i].type.oid);
        Vector value(fields[i].type, info.physical, 1);
        if (!texts[i]) {
            value.set_null(0);
        } else {
            std::string parsed;
            const Datum datum = TRY(info.parse(*texts[i], fields[i].type.typmod, settings, parsed));
            value.set(0, info.result_datum(datum, parsed));
        }
        builder.add(fields[i].name, value, 0);
    }
    bytes += builder.bytes();
    return Datum();
}

Result<Datum> receive_row(const TypeInfo& type, std::string_view wire, std::int32_t,
                          std::string& bytes) {
    const std::vector<RowTypeField> fields = row_type_fields(type);
    const std::int32_t count = TRY(take_wire_number<std::int32_t>(wire));
    if (count != static_cast<std::int32_t>(fields.size()))
        return error(SqlState::kDatatypeMismatch, "wrong number of columns: {}, expected {}", count,
                     fields.size());
    RecordBuilder builder(fields.size());
    for (std::size_t i = 0; i < fields.size(); ++i) {
        const TypeInfo& info = type_info(fields[i].type.oid);
        const auto sent = static_cast<Oid>(TRY(take_wire_number<std::int32_t>(wire)));
        if (sent != info.oid)
            return error(SqlState::kDatatypeMismatch,
                         "binary data has type {} ({}) instead of expected {} ({}) in record "
                         "column {}",
                         sent, format_type({sent}), info.oid, format_type({info.oid}), i + 1);
        const std::int32_t size = TRY(take_wire_number<std::int32_t>(wire));
        Vector value(fields[i].type, info.physical, 1);
        if (size < 0) {
            value.set_null(0);
        } else {
            const std::string_view field =
                TRY(take_wire_bytes(wire, static_cast<std::size_t>(size)));
            std::string parsed;
            const Datum datum = TRY(info.receive(field, fields[i].type.typmod, parsed));
            value.set(0, info.result_datum(datum, parsed));
        }
        builder.add(fields[i].name, value, 0);
    }
    if (!wire.empty()) return invalid_binary();
    bytes += builder.bytes();
    return Datum();
}

int compare_record(Datum left, Datum right) {
    Result<int> order = compare_records(left.as<std::string_view>(), right.as<std::string_view>());
    return order.ok() ? *order : left.as<std::string_view>().compare(right.as<std::string_view>());
}

std::uint64_t hash_record(Datum value) {
    std::uint64_t hash = 0;
    for (const RecordField& field : read_record(value.as<std::string_view>())) {
        const TypeInfo& info = type_info(field.type);
        hash = hash_integer(hash * 31 + (field.is_null || !info.hash ? 0 : info.hash(field.value)));
    }
    return hash;
}

void encode_field_key(Oid type, Datum value, std::string& out) {
    if (const auto encode = type_info(type).encode_key) return encode(value, out);
    // Ignoring such a field would give a wrong order.
    if (contains_user_order(type) && can_end_statement())
        throw BoundOrderFailure{{user_order_unsupported("a stored key", type)}};
}

void encode_record_key(Datum value, std::string& out) {
    append_record_key(value, encode_field_key, out);
}

}  // namespace

void append_record_key(Datum record, void (*append_field)(Oid, Datum, std::string&),
                       std::string& out) {
    for (const RecordField& field : read_record(record.as<std::string_view>())) {
        out += field.is_null ? '\2' : '\1';
        if (!field.is_null) append_field(field.type, field.value, out);
    }
    out += '\0';
}

std::vector<RecordField> read_record(std::string_view bytes) {
    std::vector<RecordField> fields(take<std::uint32_t>(bytes));
    for (RecordField& field : fields) {
        field.type = take<Oid>(bytes);
        field.name = take_text(bytes);
        field.is_null = take<bool>(bytes);
        if (field.is_null) continue;
        field.value = datum_of_bytes(type_info(field.type).physical, take_text(bytes));
    }
    return fields;
}

std::vector<RecordField> read_record(std::string_view bytes, Oid type) {
    std::vector<RecordField> fields = read_record(bytes);
    const std::vector<RowTypeField>& declared = row_type_fields(type_info(base_type({type}).oid));
    for (std::size_t i = 0; i < fields.size() && declared.size() == fields.size(); ++i)
        fields[i].name = declared[i].name;
    return fields;
}

Status check_field_type(const RecordField& field, Oid expected, std::size_t position) {
    if (field.is_null || field.type == expected) return {};
    // Types with the same storage format are interchangeable.
    const auto form = [](Oid type) {
        const TypeInfo& info = type_info(base_type({type}).oid);
        if (info.kind == 'c') return type_oid::kRecord;
        const bool is_string = info.oid == type_oid::kUnknown || info.oid == type_oid::kVarchar ||
                               info.oid == type_oid::kBpchar || info.oid == type_oid::kName;
        return is_string ? type_oid::kText : info.oid;
    };
    if (form(field.type) == form(expected)) return {};
    return error(SqlState::kDatatypeMismatch, "attribute {} has wrong type", position + 1)
        .detail(fmt::format("Table has type {}, but query expects {}.", format_type({field.type}),
                            format_type({expected})));
}

RecordBuilder::RecordBuilder(std::size_t fields) {
    append_little(bytes_, static_cast<std::uint32_t>(fields));
}

void RecordBuilder::add(std::string_view name, const Vector& from, std::size_t row) {
    append_little(bytes_, from.type().oid);
    append_little(bytes_, static_cast<std::uint32_t>(name.size()));
    bytes_ += name;
    bool is_null = from.is_null(row);
    append_little(bytes_, is_null);
    if (!is_null) append_sized_datum(from.physical(), from.at(row), bytes_);
}

namespace {

/// Compares the binary representations. Like PostgreSQL, treats fixed-width numbers as unsigned integers.
int compare_images(Physical physical, Datum left, Datum right) {
    return dispatch_physical(physical, [&]<class T>() {
        const T a = left.as<T>(), b = right.as<T>();
        if constexpr (std::is_same_v<T, std::string_view>) {
            return a.compare(b);
        } else if constexpr (sizeof(T) > sizeof(std::uint64_t)) {
            return std::memcmp(&a, &b, sizeof(T));
        } else {
            std::uint64_t x = 0, y = 0;
            std::memcpy(&x, &a, sizeof(T));
            std::memcpy(&y, &b, sizeof(T));
            return (x > y) - (x < y);
        }
    });
}

}  // namespace

Result<int> compare_records(std::string_view left, std::string_view right, RecordComparison by) {
    std::vector<RecordField> a = read_record(left), b = read_record(right);
    for (std::size_t i = 0; i < std::min(a.size(), b.size()); ++i) {
        if (a[i].type != b[i].type) {
            return error(SqlState::kDatatypeMismatch,
                         "cannot compare dissimilar column types {} and {} at record column {}",
                         format_type({a[i].type}), format_type({b[i].type}), i + 1);
        }
        if (a[i].is_null || b[i].is_null) {
            if (a[i].is_null == b[i].is_null) continue;
            return a[i].is_null ? 1 : -1;
        }
        const TypeInfo& info = type_info(a[i].type);
        if (by == RecordComparison::kImages) {
            if (int order = compare_images(info.physical, a[i].value, b[i].value)) return order;
            continue;
        }
        const bool is_equality = by == RecordComparison::kEquality;
        if (!info.compare && !contains_user_order(info.oid))
            return no_comparison_for(info.oid, is_equality);
        const ValueOrder field(info.oid);
        if (const int order = is_equality ? !field.equals(a[i].value, b[i].value)
                                          : field.compare(a[i].value, b[i].value))
            return order;
    }
    if (a.size() != b.size())
        return Error(SqlState::kDatatypeMismatch,
                     "cannot compare record types with different numbers of columns");
    return 0;
}

void describe_record(TypeInfo& type) {
    type.physical = Physical::kBytes;
    type.parse = parse_record;
    type.print = print_record;
    type.send = send_record;
    type.compare = compare_record;
    type.hash = hash_record;
    type.encode_key = encode_record_key;
}

void describe_row(TypeInfo& type) {
    describe_record(type);
    type.parse = parse_row;
    type.receive = receive_row;
}

}  // namespace aerolith
