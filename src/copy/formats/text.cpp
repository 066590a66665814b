#include <boost/algorithm/string/split.hpp>

#include "common/number_spelling.h"
#include "copy/formats/delimited_encoder.h"
#include "types/text/database_encoding.h"

namespace aerolith {
namespace {

class TextCopyReader final : public CopyReader {
  public:
    using CopyReader::CopyReader;

  private:
    Result<bool> read_row(Chunk& out, std::size_t row) override {
        for (;;) {
            if (!TRY(read_line())) return false;
            if (++line_ > 1 || !options_.header) break;
            TRY(check_header());
        }
        if (line_text_ == "\\.") {
            TRY(skip_rest());
            return false;
        }
        TRY(split(out, row));
        return true;
    }

    /// A line that ends with a backslash may continue on the next line.
    std::size_t whole_rows(std::string_view text) const override {
        std::size_t end = text.rfind('\n');
        while (end != text.npos && end > 0 && text[end - 1] == '\\')
            end = text.rfind('\n', end - 1);
        return end + 1;
    }

    /// Reads a line without its terminator. A backslash before the newline continues the line.
    Result<bool> read_line() {
        std::size_t scanned = 0;
        for (;;) {
            std::string_view data = buffered();
            std::size_t end = data.find('\n', scanned);
            if (end == std::string_view::npos) {
                scanned = data.size();
                if (TRY(fill(scanned + 1))) continue;
                data = buffered();
                if (data.empty()) return false;
                line_text_ = data;
                consume(data.size());
                return true;
            }
            std::size_t backslashes = 0;
            while (backslashes < end && data[end - 1 - backslashes] == '\\') ++backslashes;
            if (backslashes % 2 == 1 && !(end == 2 && data.substr(0, 2) == "\\.")) {
                scanned = end + 1;
                continue;
            }
            line_text_ = data.substr(0, end);
            consume(end + 1);
            if (line_text_.ends_with('\r')) line_text_.remove_suffix(1);
            return true;
        }
    }

    Status check_header() {
        if (!options_.header_match) return {};
        std::vector<std::string> names;
        boost::split(names, line_text_, [&](char c) { return c == options_.delimiter; });
        auto in_line = [&](Error error) {
            return std::move(error).context(
                fmt::format("COPY {}, line {}: \"{}\"", table_, line_, line_text_));
        };
        if (names.size() != columns_.size()) {
            return in_line(error(SqlState::kBadCopyFileFormat,
                                 "wrong number of fields in header line: got {}, expected {}",
                                 names.size(), columns_.size()));
        }
        for (std::size_t i = 0; i < names.size(); ++i) {
            if (names[i] == columns_[i].name) continue;
            bool null = names[i] == options_.null_text;
            return in_line(error(
                SqlState::kBadCopyFileFormat,
                "column name mismatch in header line field {}: got {}\"{}\"{}, expected \"{}\"",
                i + 1, null ? "null value (" : "", names[i], null ? ")" : "", columns_[i].name));
        }
        return {};
    }

    Status split(Chunk& out, std::size_t row) {
        if (columns_.empty() && line_text_.empty()) return {};
        const bool has_escapes = line_text_.find('\\') != line_text_.npos;
        std::size_t column = 0, at = 0;
        for (;; ++column) {
            if (column >= columns_.size()) {
                return with_line(
                    Error(SqlState::kBadCopyFileFormat, "extra data after last expected column"));
            }
            std::size_t end = std::min(line_text_.find(options_.delimiter, at), line_text_.size());
            const bool escaped =
                has_escapes && line_text_.substr(at, end - at).find('\\') != line_text_.npos;
            if (escaped) end = at;
            while (end < line_text_.size() && line_text_[end] != options_.delimiter)
                end += line_text_[end] == '\\' ? 2 : 1;
            end = std::min(end, line_text_.size());
            std::string_view raw = line_text_.substr(at, end - at);
            if (raw == options_.null_text)
                out.columns[column].set_null(row);
            else if (raw == options_.default_text)
                TRY(set_default(out, row, column));
            else
                TRY(set_field(out, row, column, escaped ? TRY(unescape(raw)) : raw));
            if (end >= line_text_.size()) break;
            at = end + 1;
        }
        if (column + 1 < columns_.size() && !is_row_skipped()) {
            return with_line(error(SqlState::kBadCopyFileFormat, "missing data for column \"{}\"",
                                   columns_[column + 1].name));
        }
        return {};
    }

    Error with_line(Error error) const {
        return std::move(error).context(
            fmt::format("COPY {}, line {}: \"{}\"", table_, line_, line_text_.substr(0, 100)));
    }

    Result<std::string_view> unescape(std::string_view raw) {
        field_.clear();
        // Escapes denote bytes of the database encoding.
        std::string buffer;
        const bool is_converted = options_.encoding->database != nullptr;
        if (is_converted) raw = database_bytes(raw, buffer);
        bool has_numbers = false;
        for (std::size_t i = 0; i < raw.size(); ++i) {
            if (raw[i] != '\\' || i + 1 == raw.size()) {
                field_ += raw[i];
                continue;
            }
            constexpr std::string_view kLetters = "bfnrtv", kControls = "\b\f\n\r\t\v";
            const char c = raw[++i];
            if (c == '.')
                return with_line(Error(SqlState::kBadCopyFileFormat,
                                       "end-of-copy marker is not alone on its line"));
            if (c == 'x' || (c >= '0' && c <= '7')) {
                has_numbers = true;
                i = c == 'x' ? hexadecimal(raw, i) : octal(raw, i);
            } else {
                const auto letter = std::ranges::find(kLetters, c);
                field_ += letter == kLetters.end() ? c : kControls[letter - kLetters.begin()];
            }
        }
        if (has_numbers || is_converted) {
            Result<std::string_view> text = text_of_database_bytes(field_, buffer);
            if (!text.ok()) return with_line(text.take_error());
            if (is_converted) field_ = *text;
        }
        return std::string_view(field_);
    }
    std::size_t octal(std::string_view raw, std::size_t i) {
        int value = 0;
        std::size_t digits = 0;
        while (digits < 3 && i < raw.size() && raw[i] >= '0' && raw[i] <= '7')
            value = value * 8 + (raw[i++] - '0'), ++digits;
        field_ += static_cast<char>(value & 0xFF);
        return i - 1;
    }
    std::size_t hexadecimal(std::string_view raw, std::size_t i) {
        int value = 0;
        std::size_t digits = 0;
        while (digits < 2 && i + 1 < raw.size() &&
               std::isxdigit(static_cast<unsigned char>(raw[i + 1]))) {
            value = value * 16 + hex_digit_value(raw[++i]);
            ++digits;
        }
        if (digits == 0)
            field_ += 'x';
        else
            field_ += static_cast<char>(value);
        return i;
    }

    std::string_view line_text_;  // in the buffer
    std::string field_;
};

}  // namespace

const FileFormat kTextFormat{.name = "text",
                             .is_delimited = true,
                             .reserved = "\\.abcdefghijklmnopqrstuvwxyz0123456789",
                             .make_reader = make_format_part<TextCopyReader>,
                             .make_encoder = make_format_part<DelimitedEncoder>};

}  // namespace aerolith
