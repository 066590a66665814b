#include "session/copy/copy_encoder.h"

#include "common/bytes.h"
#include "functions/json/to_json.h"
#include "planner/logical/comparisons.h"
#include "types/text/wire_text.h"

namespace aerolith {
namespace {

/// Signature, flags, size of the extension.
constexpr std::string_view kBinaryHeader("PGCOPY\n\377\r\n\0\0\0\0\0\0\0\0\0", 19);

/// Whether it has a control character, a backslash or the delimiter. REQUIRES: it has 8 bytes or more.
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

}  // namespace

CopyEncoder::CopyEncoder(const CopyOptions& options, const std::vector<CopyColumn>& columns,
                         const FormatSettings& format)
    : options_(options), columns_(columns), format_(format) {
    for (const CopyColumn& column : columns_) types_.push_back(&type_info(column.type.oid));
    for (std::string_view pair : {"\\\\", "\bb", "\ff", "\nn", "\rr", "\tt", "\vv"})
        text_escapes_[static_cast<unsigned char>(pair[0])] = pair[1];
    char& delimiter = text_escapes_[static_cast<unsigned char>(options_.delimiter)];
    if (delimiter == '\0') delimiter = options_.delimiter;  // a tab has its letter
    const bool is_usual = options_.format == CopyFormat::kText && options_.delimiter == '\t';
    for (const TypeInfo* type : types_)
        are_plain_.push_back(is_usual &&
                             (is_integer_type(type->oid) || type->oid == type_oid::kNumeric ||
                              type->oid == type_oid::kDate || type->oid == type_oid::kTimestamp));
}

Result<std::string_view> CopyEncoder::header() {
    for (std::size_t i = 0; i < columns_.size(); ++i) {
        if (i) out_ += options_.delimiter;
        if (options_.format == CopyFormat::kCsv)
            append_csv(columns_[i].name, SIZE_MAX, columns_.size() == 1);
        else
            append_text(columns_[i].name);
    }
    out_ += '\n';
    TRY(convert_from(0));
    return rows();
}

std::string_view CopyEncoder::binary_end(bool is_first) {
    out_ = is_first ? kBinaryHeader : "";
    append_big<std::int16_t>(out_, -1);
    return out_;
}

void CopyEncoder::append_text(std::string_view value) {
    const bool may_have_some = value.size() < 8 || has_special_byte(value, options_.delimiter);
    std::size_t copied = 0;
    for (std::size_t at = 0; may_have_some && at < value.size(); ++at) {
        char letter = text_escapes_[static_cast<unsigned char>(value[at])];
        if (letter == '\0') continue;
        out_.append(value, copied, at - copied);
        out_ += '\\';
        out_ += letter;
        copied = at + 1;
    }
    out_.append(value, copied);
}

void CopyEncoder::append_csv(std::string_view value, std::size_t column, bool single) {
    bool forced = column != SIZE_MAX && (options_.force_quote_all ||
                                         options_.force_quote.contains(columns_[column].name));
    bool needed = forced || value == options_.null_text || (single && value == "\\.");
    for (char c : value)
        needed = needed || c == options_.delimiter || c == options_.quote || c == '\n' || c == '\r';
    if (!needed) {
        out_.append(value);
        return;
    }
    out_ += options_.quote;
    for (char c : value) {
        if (c == options_.quote || c == options_.escape) out_ += options_.escape;
        out_ += c;
    }
    out_ += options_.quote;
}

std::string_view CopyEncoder::text_of(std::size_t column, Datum value) {
    const TypeInfo& type = *types_[column];
    if (type.oid == type_oid::kText || type.oid == type_oid::kVarchar ||
        type.oid == type_oid::kBpchar)
        return value.as<std::string_view>();
    value_.clear();
    type.print(value, format_, value_);
    return value_;
}

void CopyEncoder::append_row(const Chunk& chunk, std::size_t row) {
    for (std::size_t i = 0; i < columns_.size(); ++i) {
        if (i) out_ += options_.delimiter;
        const Vector& column = chunk.columns[i];
        if (column.is_null(row)) {
            out_ += options_.null_text;
            continue;
        }
        if (are_plain_[i]) {
            types_[i]->print(column.at(row), format_, out_);
            continue;
        }
        std::string_view text = text_of(i, column.at(row));
        if (options_.format == CopyFormat::kCsv)
            append_csv(text, i, columns_.size() == 1);
        else
            append_text(text);
    }
    out_ += '\n';
}

/// `{"a":1,"b":"x"}`; in an array the next ones begin with a comma.
Status CopyEncoder::append_json_row(const Chunk& chunk, std::size_t row, bool is_first) {
    if (options_.force_array) out_ += is_first ? " " : ",";
    out_ += '{';
    for (std::size_t i = 0; i < columns_.size(); ++i) {
        if (i) out_ += ',';
        append_json_string(columns_[i].name, out_);
        out_ += ':';
        TRY(json_text_of(format_, chunk.columns[i], row, out_));
    }
    out_ += "}\n";
    return {};
}

Status CopyEncoder::append_binary_row(const Chunk& chunk, std::size_t row) {
    append_big(out_, static_cast<std::int16_t>(columns_.size()));
    for (std::size_t i = 0; i < columns_.size(); ++i) {
        const Vector& column = chunk.columns[i];
        if (column.is_null(row)) {
            append_big<std::int32_t>(out_, -1);
            continue;
        }
        value_.clear();
        types_[i]->send(column.at(row), value_);
        if (!options_.encoding->is_utf8()) {
            const std::string value = std::move(value_);
            value_.clear();
            TRY(convert_wire_value(encode_text, *options_.encoding, *types_[i], value, value_));
        }
        append_big(out_, static_cast<std::int32_t>(value_.size()));
        out_.append(value_);
    }
    return {};
}

Status CopyEncoder::convert_from(std::size_t start) {
    if (options_.encoding->is_utf8()) return {};
    value_.assign(out_, start);
    out_.resize(start);
    return encode_text(*options_.encoding, value_, out_);
}

Status CopyEncoder::add(const Chunk& chunk, std::size_t row, bool is_first) {
    if (options_.format == CopyFormat::kBinary) {
        if (is_first) out_ += kBinaryHeader;
        return append_binary_row(chunk, row);
    }
    const std::size_t start = out_.size();
    if (options_.format == CopyFormat::kJson)
        TRY(append_json_row(chunk, row, is_first));
    else
        append_row(chunk, row);
    return convert_from(start);
}

}  // namespace aerolith
