#include "copy/formats/delimited_encoder.h"

#include <charconv>

#include "common/bytes.h"
#include "planner/logical/comparisons.h"

namespace aerolith {
namespace {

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

}  // namespace

DelimitedEncoder::DelimitedEncoder(const CopyOptions& options,
                                   const std::vector<CopyColumn>& columns,
                                   const FormatSettings& format)
    : CopyEncoder(options, columns, format), is_csv_(options.format->is_quoted) {
    for (std::string_view pair : {"\\\\", "\bb", "\ff", "\nn", "\rr", "\tt", "\vv"})
        text_escapes_[static_cast<unsigned char>(pair[0])] = pair[1];
    char& delimiter = text_escapes_[static_cast<unsigned char>(options_.delimiter)];
    if (delimiter == '\0') delimiter = options_.delimiter;  // a tab is already escaped as \t
    for (const CopyColumn& column : columns_) {
        using enum Field::Form;
        const Oid type = column.type.oid;
        const bool is_plain = !is_csv_ && options_.delimiter == '\t' &&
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

Status DelimitedEncoder::add_header() {
    if (!options_.header) return {};
    for (std::size_t i = 0; i < columns_.size(); ++i) {
        if (i) out_ += options_.delimiter;
        if (is_csv_)
            append_csv(columns_[i].name, false);
        else
            append_text(columns_[i].name);
    }
    out_ += '\n';
    return convert_from(0);
}

void DelimitedEncoder::read_from(const Chunk& chunk) {
    for (std::size_t i = 0; i < fields_.size(); ++i) fields_[i].values = chunk.columns[i].view();
}

void DelimitedEncoder::append_text(std::string_view value) {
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

void DelimitedEncoder::append_csv(std::string_view value, bool is_quoted) {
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

void DelimitedEncoder::append_field(const Field& field, std::size_t row) {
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
            field.type->print(datum_at(field.values, *field.type, row), format_, value_);
            text = value_;
            break;
    }
    if (field.is_plain)
        out_ += text;
    else if (is_csv_)
        append_csv(text, field.is_quoted);
    else
        append_text(text);
}

[[gnu::flatten]] void DelimitedEncoder::append_row(std::size_t row) {
    for (const Field& field : fields_) {
        if (&field != fields_.data()) out_ += options_.delimiter;
        append_field(field, row);
    }
    out_ += '\n';
}

Status DelimitedEncoder::add(std::size_t row, bool) {
    const std::size_t start = out_.size();
    append_row(row);
    return convert_from(start);
}

}  // namespace aerolith
