#include "wire/protocol/row_encoder.h"

#include <charconv>

#include "common/bytes.h"
#include "types/text/utf8.h"
#include "types/text/wire_text.h"
#include "wire/protocol/message_writer.h"

namespace aerolith {

namespace {

using Column = RowEncoder::Column;

template <class Integer>
void append_integer_text(const Column& column, std::size_t at, std::string& out) {
    char digits[24];
    char* end = std::to_chars(digits, digits + sizeof(digits), column.view.get_at<Integer>(at)).ptr;
    append_big(out, static_cast<std::int32_t>(end - digits));
    out.append(digits, end);
}

template <class Integer>
void append_integer_binary(const Column& column, std::size_t at, std::string& out) {
    append_big(out, static_cast<std::int32_t>(sizeof(Integer)));
    append_big(out, column.view.get_at<Integer>(at));
}

void append_bytes(const Column& column, std::size_t at, std::string& out) {
    std::string_view bytes = column.view.get_at<std::string_view>(at);
    append_big(out, static_cast<std::int32_t>(bytes.size()));
    out.append(bytes);
}

template <bool binary>
void append_any(const Column& column, std::size_t at, std::string& out) {
    std::size_t length_at = out.size();
    out.append(4, '\0');
    dispatch_physical(column.type->physical, [&]<class T>() {
        Datum value = Datum::of(column.view.get_at<T>(at));
        if constexpr (binary)
            column.type->send(value, out);
        else
            column.type->print(value, *column.settings, out);
    });
    auto length = static_cast<std::uint32_t>(out.size() - length_at - 4);
    store_little(out.data() + length_at, byte_swap(length));
}

auto choose_append(Oid type, ValueFormat format) {
    bool binary = format == ValueFormat::kBinary;
    switch (type) {
        case type_oid::kInt2:
            return binary ? append_integer_binary<std::int16_t> : append_integer_text<std::int16_t>;
        case type_oid::kInt4:
            return binary ? append_integer_binary<std::int32_t> : append_integer_text<std::int32_t>;
        case type_oid::kInt8:
            return binary ? append_integer_binary<std::int64_t> : append_integer_text<std::int64_t>;
        case type_oid::kText:
        case type_oid::kVarchar:
            return append_bytes;
        default:
            return binary ? append_any<true> : append_any<false>;
    }
}

/// Converts the last appended value, whose length field is at `length_at`, to the client's encoding.
Status encode_value(const Column& column, const Encoding& encoding, std::size_t length_at,
                    std::string& out) {
    const std::size_t begin = length_at + sizeof(std::int32_t);
    const std::string value = out.substr(begin);
    if (is_ascii(value)) return {};
    out.resize(begin);
    if (column.format == ValueFormat::kText)
        TRY(encode_text(encoding, value, out));
    else
        TRY(convert_wire_value(encode_text, encoding, *column.type, value, out));
    const auto length = static_cast<std::uint32_t>(out.size() - begin);
    store_little(out.data() + length_at, byte_swap(length));
    return {};
}

}  // namespace

RowEncoder::RowEncoder(const Chunk& rows, std::span<const ValueFormat> formats,
                       const FormatSettings& settings, const Encoding& encoding)
    : encoding_(encoding) {
    columns_.reserve(rows.columns.size());
    for (const Vector& column : rows.columns) {
        Oid type = column.type().oid;
        const ValueFormat format = format_of_column(formats, columns_.size());
        columns_.push_back(
            {column.view(), &type_info(type), &settings, choose_append(type, format), format});
    }
}

Status RowEncoder::append_row(std::size_t row, std::string& out) const {
    const std::size_t begin = out.size();
    Status appended = append_fields(row, out);
    if (!appended.ok()) out.resize(begin);
    return appended;
}

Status RowEncoder::append_fields(std::size_t row, std::string& out) const {
    MessageWriter message(out, 'D');
    message.int16(static_cast<std::int16_t>(columns_.size()));
    for (const Column& column : columns_) TRY(append_field(column, row, out));
    return {};
}

Status RowEncoder::append_field(const Column& column, std::size_t row, std::string& out) const {
    const std::size_t at = column.view.index(row);
    if (column.view.nulls && column.view.is_null_at(at)) {
        append_big(out, std::int32_t{-1});
        return {};
    }
    const std::size_t length_at = out.size();
    column.append(column, at, out);
    return encoding_.is_utf8() ? Status() : encode_value(column, encoding_, length_at, out);
}

Status append_function_result(const Value& result, ValueFormat format,
                              const FormatSettings& settings, const Encoding& encoding,
                              std::string& out) {
    Chunk row;
    row.columns.push_back(Vector::constant(result));
    row.size = 1;
    const RowEncoder encoder(row, std::span(&format, 1), settings, encoding);
    const std::size_t begin = out.size();
    Status appended;
    {
        MessageWriter message(out, 'V');
        appended = encoder.append_field(encoder.columns_[0], 0, out);
    }
    if (!appended.ok()) out.resize(begin);
    return appended;
}

}  // namespace aerolith
