#include "copy/copy_encoder.h"

#include <charconv>

#include "common/bytes.h"
#include "functions/json/to_json.h"
#include "planner/logical/comparisons.h"
#include "types/text/wire_text.h"

namespace aerolith {
namespace {

/// The signature, the flags and the header extension length.
constexpr std::string_view kBinaryHeader("PGCOPY\n\377\r\n\0\0\0\0\0\0\0\0\0", 19);

/// Returns true if `text` contains a control character, a backslash or the delimiter.
/// REQUIRES: text.size() >= 8.
bool has_special_byte(std::string_view text, char delimiter) {
    constexpr std::uint64_t kEach = 0x0101010101010101;
    const auto below = [](std::uint64_t word, std::uint64_t byte) {
        return (word - kEach * byte) & ~word;
    };
    std::uint64_t found = 0;
    for (std::size_t at = 0; at < text.size(); at += 8) {
        const auto word = load_little<std::uint64_t>(text.data() + std::min(at, text.size() - 8));
        found |= below(word, ' ') | below(word ^ kEach * '\\', 1) |
                 below(word ^ kEach * static_cast<unsigned char>(delimiter), 1);
    }
    return (found & kEach * 0x80) != 0;
}

template <class Integer>
void append_digits(Integer value, ByteBuffer& out) {
    constexpr std::size_t kMaxDigits = 20;
    char* const to = out.room(kMaxDigits);
    out.end_at(std::to_chars(to, to + kMaxDigits, value).ptr);
}

template <class Integer>
void append_network_order(Integer value, ByteBuffer& out) {
    char* const to = out.room(sizeof value);
    store_little(to, byte_swap(value));
    out.end_at(to + sizeof value);
}

}  // namespace

CopyEncoder::CopyEncoder(const CopyOptions& options, const std::vector<CopyColumn>& columns,
                         const FormatSettings& format)
    : options_(options), columns_(columns), format_(format) {
    for (std::string_view pair : {"\\\\", "\bb", "\ff", "\nn", "\rr", "\tt", "\vv"})
        text_escapes_[static_cast<unsigned char>(pair[0])] = pair[1];
    char& delimiter = text_escapes_[static_cast<unsigned char>(options_.delimiter)];
    if (delimiter == '\0') delimiter = options_.delimiter;  // a tab is already escaped as \t
    const bool is_csv = options_.format == CopyFormat::kCsv;
    for (const CopyColumn& column : columns_) {
        using enum Field::Form;
        const Oid type = column.type.oid;
        const bool is_plain = !is_csv && options_.delimiter == '\t' &&
                              (is_integer_type(type) || type == type_oid::kNumeric ||
                               type == type_oid::kDate || type == type_oid::kTimestamp);
        const bool is_text =
            type == type_oid::kText || type == type_oid::kVarchar || type == type_oid::kBpchar;
        fields_.push_back({&type_info(type),
                           is_plain && type == type_oid::kInt4   ? kInt4
                           : is_plain && type == type_oid::kInt8 ? kInt8
                           : is_text                             ? kText
                                                                 : kPrinted,
                           is_plain,
                           options_.force_quote_all || options_.force_quote.contains(column.name)});
    }
}

Result<std::string_view> CopyEncoder::header() {
    for (std::size_t i = 0; i < columns_.size(); ++i) {
        if (i) out_ += options_.delimiter;
        if (options_.format == CopyFormat::kCsv)
            append_csv(columns_[i].name, false);
        else
            append_text(columns_[i].name);
    }
    out_ += '\n';
    TRY(convert_from(0));
    return rows();
}

std::string_view CopyEncoder::binary_end(bool is_first) {
    clear();
    if (is_first) out_ += kBinaryHeader;
    append_network_order<std::int16_t>(-1, out_);
    return rows();
}

void CopyEncoder::read_from(const Chunk& chunk) {
    chunk_ = &chunk;
    for (std::size_t i = 0; i < fields_.size(); ++i) fields_[i].values = chunk.columns[i].view();
}

inline Datum CopyEncoder::Field::at(std::size_t row) const {
    return dispatch_physical(type->physical,
                             [&]<class T>() { return Datum::of(values.get<T>(row)); });
}

void CopyEncoder::append_text(std::string_view value) {
    const bool may_have_some = value.size() < 8 || has_special_byte(value, options_.delimiter);
    std::size_t copied = 0;
    for (std::size_t at = 0; may_have_some && at < value.size(); ++at) {
        char letter = text_escapes_[static_cast<unsigned char>(value[at])];
        if (letter == '\0') continue;
        out_ += value.substr(copied, at - copied);
        out_ += '\\';
        out_ += letter;
        copied = at + 1;
    }
    out_ += value.substr(copied);
}

void CopyEncoder::append_csv(std::string_view value, bool is_quoted) {
    bool needed =
        is_quoted || value == options_.null_text || (columns_.size() == 1 && value == "\\.");
    for (char c : value)
        needed = needed || c == options_.delimiter || c == options_.quote || c == '\n' || c == '\r';
    if (!needed) {
        out_ += value;
        return;
    }
    out_ += options_.quote;
    for (char c : value) {
        if (c == options_.quote || c == options_.escape) out_ += options_.escape;
        out_ += c;
    }
    out_ += options_.quote;
}

void CopyEncoder::append_field(const Field& field, std::size_t row) {
    if (field.values.is_null(row)) return out_ += options_.null_text;
    std::string_view text;
    switch (field.form) {
        case Field::Form::kInt4:
            return append_digits(field.values.get<std::int32_t>(row), out_);
        case Field::Form::kInt8:
            return append_digits(field.values.get<std::int64_t>(row), out_);
        case Field::Form::kText:
            text = field.values.get<std::string_view>(row);
            break;
        case Field::Form::kPrinted:
            value_.clear();
            field.type->print(field.at(row), format_, value_);
            text = value_;
            break;
    }
    if (field.is_plain)
        out_ += text;
    else if (options_.format == CopyFormat::kCsv)
        append_csv(text, field.is_quoted);
    else
        append_text(text);
}

[[gnu::flatten]] void CopyEncoder::append_row(std::size_t row) {
    for (const Field& field : fields_) {
        if (&field != fields_.data()) out_ += options_.delimiter;
        append_field(field, row);
    }
    out_ += '\n';
}

/// Appends a row such as `{"a":1,"b":"x"}`. In an array, each row after the first begins with a comma.
Status CopyEncoder::append_json_row(std::size_t row, bool is_first) {
    if (options_.force_array) out_ += is_first ? ' ' : ',';
    value_ = '{';
    for (std::size_t i = 0; i < columns_.size(); ++i) {
        if (i) value_ += ',';
        append_json_string(columns_[i].name, value_);
        value_ += ':';
        TRY(json_text_of(format_, chunk_->columns[i], row, value_));
    }
    out_ += value_ += "}\n";
    return {};
}

Status CopyEncoder::append_binary_row(std::size_t row) {
    append_network_order(static_cast<std::int16_t>(fields_.size()), out_);
    for (const Field& field : fields_) {
        if (field.values.is_null(row)) {
            append_network_order<std::int32_t>(-1, out_);
            continue;
        }
        value_.clear();
        field.type->send(field.at(row), value_);
        if (!options_.encoding->is_utf8()) {
            const std::string value = std::move(value_);
            value_.clear();
            TRY(convert_wire_value(encode_text, *options_.encoding, *field.type, value, value_));
        }
        append_network_order(static_cast<std::int32_t>(value_.size()), out_);
        out_ += value_;
    }
    return {};
}

Status CopyEncoder::convert_from(std::size_t start) {
    if (options_.encoding->is_utf8()) return {};
    value_.clear();
    TRY(encode_text(*options_.encoding, rows().substr(start), value_));
    out_.truncate(start);
    out_ += value_;
    return {};
}

Status CopyEncoder::add(std::size_t row, bool is_first) {
    if (options_.format == CopyFormat::kBinary) {
        if (is_first) out_ += kBinaryHeader;
        return append_binary_row(row);
    }
    const std::size_t start = out_.size();
    if (options_.format == CopyFormat::kJson)
        TRY(append_json_row(row, is_first));
    else
        append_row(row);
    return convert_from(start);
}

}  // namespace aerolith
