#include "copy/file_format.h"
#include "functions/json/populate.h"
#include "functions/json/to_json.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

/// Parses the JSON format of COPY FROM: one object per line. Each key of the object sets the column of the same name,
/// and missing columns are NULL.
class JsonCopyReader final : public CopyReader {
  public:
    using CopyReader::CopyReader;

  private:
    Result<bool> read_row(Chunk& out, std::size_t row) override;
    Result<bool> read_line(std::string& line);
};

Result<bool> JsonCopyReader::read_line(std::string& line) {
    for (std::size_t scanned = 0;;) {
        std::string_view data = buffered();
        std::size_t end = data.find('\n', scanned);
        if (end == data.npos && TRY(fill(data.size() + 1))) {
            scanned = data.size();
            continue;
        }
        end = std::min(end, data.size());
        line = data.substr(0, end);
        consume(std::min(end + 1, data.size()));
        return !data.empty();
    }
}

Result<bool> JsonCopyReader::read_row(Chunk& out, std::size_t row) {
    std::string line;
    do {
        if (!TRY(read_line(line)) || line == "\\.") return false;
        ++line_;
    } while (line.find_first_not_of(" \t\r") == line.npos);
    if (Status valid = check_utf8(line); !valid.ok()) return in_row(valid.take_error());
    Result<JsonTree> tree = parse_json(line);
    if (!tree.ok()) return in_row(tree.take_error());
    if (tree->kind != JsonKind::kObject)
        return in_row(Error(SqlState::kBadCopyFileFormat, "expected a JSON object"));
    std::vector<Value> values(columns_.size());
    for (const JsonMember& member : tree->members) {
        auto column = std::ranges::find(columns_, member.first, &CopyColumn::name);
        if (column == columns_.end()) {
            return in_row(error(SqlState::kBadCopyFileFormat,
                                "extra data: there is no column \"{}\"", member.first));
        }
        auto at = static_cast<std::size_t>(column - columns_.begin());
        std::string bytes;
        encode_jsonb(member.second, bytes);
        Result<Value> value = populate(JsonbView(bytes), column->type, format_);
        if (!value.ok()) return in_row(value.take_error(), column->name);
        values[at] = std::move(*value);
    }
    for (std::size_t i = 0; i < columns_.size(); ++i) out.columns[i].set_value(row, values[i]);
    return true;
}

/// Encodes a row as a line such as `{"a":1,"b":"x"}`. In an array, each row after the first begins with a comma.
class JsonCopyEncoder final : public CopyEncoder {
  public:
    using CopyEncoder::CopyEncoder;

    Status add_header() override {
        if (options_.force_array) out_ += "[\n";
        return {};
    }
    Status add(std::size_t row, bool is_first) override {
        const std::size_t start = out_.size();
        if (options_.force_array) out_ += is_first ? ' ' : ',';
        value_ = '{';
        for (std::size_t i = 0; i < columns_.size(); ++i) {
            if (i) value_ += ',';
            append_json_string(columns_[i].name, value_);
            value_ += ':';
            TRY(json_text_of(format_, chunk_->columns[i], row, value_));
        }
        out_ += value_ += "}\n";
        return convert_from(start);
    }
    Status add_trailer(bool) override {
        if (options_.force_array) out_ += "]\n";
        return {};
    }
};

}  // namespace

const FileFormat kJsonFormat{.name = "json",
                             .has_array = true,
                             .make_reader = make_format_part<JsonCopyReader>,
                             .make_encoder = make_format_part<JsonCopyEncoder>};

}  // namespace aerolith
