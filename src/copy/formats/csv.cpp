#include "copy/formats/delimited_encoder.h"

namespace aerolith {
namespace {

constexpr std::string_view kEndMarker = "\\.";

/// Parses the CSV format of COPY FROM.
class CsvCopyReader final : public CopyReader {
  public:
    using CopyReader::CopyReader;

  private:
    struct Field {
        std::string_view text;  // points into the input buffer or into `unquoted`
        std::string unquoted;
        bool quoted = false;
    };

    std::size_t whole_rows(std::string_view text) const override;
    Result<bool> read_row(Chunk& out, std::size_t row) override;
    Result<bool> read_record();
    /// Fast path for a record that is fully buffered, on one line, and quoted only around whole fields. Returns false,
    /// consuming nothing, for any other record.
    bool read_plain_record();
    Status read_any_record();
    void start_field();
    Status check_header();

    std::vector<Field> fields_;
    std::size_t count_ = 0;
};

std::size_t CsvCopyReader::whole_rows(std::string_view text) const {
    std::size_t whole = 0;
    for (std::size_t at = 0; at < text.size();) {
        const std::size_t quote = std::min(text.find(options_.quote, at), text.size());
        if (const std::size_t end = text.substr(at, quote - at).rfind('\n'); end != text.npos)
            whole = at + end + 1;
        for (at = quote + 1; at < text.size(); ++at) {
            const bool escapes =
                text[at] == options_.escape && at + 1 < text.size() &&
                (text[at + 1] == options_.quote || text[at + 1] == options_.escape);
            if (escapes)
                ++at;
            else if (text[at] == options_.quote)
                break;
        }
        ++at;
    }
    // The reader of a block cannot tell whether its last line is that of the whole input.
    for (const std::string_view marker : {"\\.\n", "\\.\r\n"})
        if (text.substr(0, whole).ends_with(marker)) return 0;
    return whole;
}

Result<bool> CsvCopyReader::read_row(Chunk& out, std::size_t row) {
    for (;;) {
        if (!TRY(read_record())) return false;
        if (++line_ > 1 || !options_.header) break;
        TRY(check_header());
    }
    // CSV has no end-of-data marker, but psql before version 18 sends one as its last line.
    if (count_ == 1 && !fields_[0].quoted && fields_[0].text == kEndMarker) {
        if (!TRY(fill(1))) return false;
        fields_[0].text = kEndMarker;  // fill() moves the buffer
    }
    if (columns_.empty() && count_ == 1 && !fields_[0].quoted && fields_[0].text.empty())
        count_ = 0;
    if (count_ > columns_.size())
        return in_row(Error(SqlState::kBadCopyFileFormat, "extra data after last expected column"));
    for (std::size_t column = 0; column < count_; ++column) {
        const Field& field = fields_[column];
        const std::string& name = columns_[column].name;
        bool matches = field.text == options_.null_text;
        bool is_null =
            matches && (field.quoted ? options_.force_null_all || options_.force_null.contains(name)
                                     : !options_.force_not_null_all &&
                                           !options_.force_not_null.contains(name));
        if (is_null)
            out.columns[column].set_null(row);
        else if (!field.quoted && field.text == options_.default_text)
            TRY(set_default(out, row, column));
        else
            TRY(set_field(out, row, column, field.text));
    }
    if (count_ == columns_.size() || is_row_skipped()) return true;
    return in_row(error(SqlState::kBadCopyFileFormat, "missing data for column \"{}\"",
                        columns_[count_].name));
}

Result<bool> CsvCopyReader::read_record() {
    count_ = 0;
    if (!TRY(fill(1))) return false;
    if (read_plain_record()) return true;
    count_ = 0;
    TRY(read_any_record());
    for (std::size_t i = 0; i < count_; ++i) fields_[i].text = fields_[i].unquoted;
    return true;
}

bool CsvCopyReader::read_plain_record() {
    const std::size_t line_end = buffered().find('\n');
    if (line_end == std::string_view::npos) return false;
    std::string_view rest = buffered().substr(0, line_end);
    if (rest.ends_with('\r')) rest.remove_suffix(1);
    if (rest.find('\r') != rest.npos) return false;
    const bool has_quotes = rest.find(options_.quote) != rest.npos;
    for (;; rest.remove_prefix(1)) {
        start_field();
        Field& field = fields_[count_ - 1];
        field.quoted = rest.starts_with(options_.quote);
        const std::size_t end =
            field.quoted ? rest.find(options_.quote, 1) : rest.find(options_.delimiter);
        if (field.quoted && end == rest.npos) return false;
        field.text = field.quoted ? rest.substr(1, end - 1) : rest.substr(0, end);
        if (has_quotes &&
            field.text.find(field.quoted ? options_.escape : options_.quote) != rest.npos)
            return false;
        rest.remove_prefix(field.text.size() + (field.quoted ? 2 : 0));
        if (rest.empty()) break;
        if (rest[0] != options_.delimiter) return false;
    }
    consume(line_end + 1);
    return true;
}

Status CsvCopyReader::read_any_record() {
    start_field();
    bool in_quotes = false;
    for (;;) {
        if (!TRY(fill(1))) {
            if (in_quotes)
                return in_row(Error(SqlState::kBadCopyFileFormat, "unterminated CSV quoted field"));
            return {};
        }
        char c = buffered()[0];
        Field& field = fields_[count_ - 1];
        if (in_quotes) {
            if (c == options_.escape && TRY(fill(2)) &&
                (buffered()[1] == options_.quote || buffered()[1] == options_.escape)) {
                field.unquoted += buffered()[1];
                consume(2);
                continue;
            }
            if (c == options_.quote)
                in_quotes = false;
            else
                field.unquoted += c;
            if (c == '\n') ++line_;
            consume(1);
            continue;
        }
        consume(1);
        if (c == options_.quote) {
            in_quotes = true;
            field.quoted = true;
        } else if (c == options_.delimiter) {
            start_field();
        } else if (c == '\n') {
            return {};
        } else if (c == '\r') {
            if (TRY(fill(1)) && buffered()[0] == '\n') consume(1);
            return {};
        } else {
            field.unquoted += c;
        }
    }
}

void CsvCopyReader::start_field() {
    if (count_ == fields_.size()) fields_.emplace_back();
    fields_[count_].unquoted.clear();
    fields_[count_].quoted = false;
    ++count_;
}

Status CsvCopyReader::check_header() {
    if (!options_.header_match) return {};
    if (count_ != columns_.size())
        return in_row(error(SqlState::kBadCopyFileFormat,
                            "wrong number of fields in header line: got {}, expected {}", count_,
                            columns_.size()));
    for (std::size_t i = 0; i < count_; ++i) {
        if (fields_[i].text == columns_[i].name) continue;
        return in_row(
            error(SqlState::kBadCopyFileFormat,
                  "column name mismatch in header line field {}: got \"{}\", expected \"{}\"",
                  i + 1, fields_[i].text, columns_[i].name));
    }
    return {};
}

}  // namespace

const FileFormat kCsvFormat{.name = "csv",
                            .is_delimited = true,
                            .is_quoted = true,
                            .delimiter = ',',
                            .null_text = "",
                            .make_reader = make_format_part<CsvCopyReader>,
                            .make_encoder = make_format_part<DelimitedEncoder>};

}  // namespace aerolith
