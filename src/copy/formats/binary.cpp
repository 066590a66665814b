#include "common/bytes.h"
#include "copy/file_format.h"
#include "types/text/wire_text.h"

namespace aerolith {
namespace {

/// The signature of 11 bytes, the flags and the header extension length.
constexpr std::string_view kBinaryHeader("PGCOPY\n\377\r\n\0\0\0\0\0\0\0\0\0", 19);

class BinaryCopyReader final : public CopyReader {
  public:
    using CopyReader::CopyReader;

  private:
    Status read_header() {
        if (!TRY(fill(19)) || !buffered().starts_with(kBinaryHeader.substr(0, 11)))
            return Error(SqlState::kBadCopyFileFormat, "COPY file signature not recognized");
        auto flags = load_big<std::uint32_t>(buffered().data() + 11);
        auto extension = load_big<std::uint32_t>(buffered().data() + 15);
        if (flags & 0xFFFF0000u)
            return Error(SqlState::kBadCopyFileFormat,
                         "unrecognized critical flags in COPY file header");
        if (!TRY(fill(19 + std::size_t{extension})))
            return Error(SqlState::kBadCopyFileFormat, "invalid COPY file header (wrong length)");
        consume(19 + extension);
        header_read_ = true;
        return {};
    }
    Result<bool> read_row(Chunk& out, std::size_t row) override {
        if (!header_read_) TRY(read_header());
        ++line_;
        auto truncated = [&] {
            return in_row(Error(SqlState::kBadCopyFileFormat, "unexpected EOF in COPY data"));
        };
        if (!TRY(fill(2))) return false;
        auto count = load_big<std::int16_t>(buffered().data());
        consume(2);
        if (count == -1) {
            TRY(skip_rest());
            return false;
        }
        if (static_cast<std::size_t>(count) != columns_.size()) {
            return in_row(error(SqlState::kBadCopyFileFormat, "row field count is {}, expected {}",
                                count, columns_.size()));
        }
        for (std::size_t column = 0; column < columns_.size(); ++column) {
            if (!TRY(fill(4))) return truncated();
            auto size = load_big<std::int32_t>(buffered().data());
            consume(4);
            if (size == -1) {
                out.columns[column].set_null(row);
                continue;
            }
            if (size < 0) return in_row(Error(SqlState::kBadCopyFileFormat, "invalid field size"));
            if (!TRY(fill(static_cast<std::size_t>(size)))) return truncated();
            const TypeInfo& info = *types_[column];
            if (!info.receive)
                return error(SqlState::kUndefinedFunction,
                             "no binary input function available for type {}", info.name);
            std::string_view wire = buffered().substr(0, static_cast<std::size_t>(size));
            std::string decoded;
            if (!options_.encoding->is_utf8()) {
                TRY(convert_wire_value(decode_text, *options_.encoding, info, wire, decoded));
                wire = decoded;
            }
            bytes_.clear();
            auto value = info.receive(wire, columns_[column].type.typmod, bytes_);
            if (!value.ok()) return in_row(value.take_error(), columns_[column].name);
            consume(static_cast<std::size_t>(size));
            Vector& vector = out.columns[column];
            if (info.physical == Physical::kBytes)
                vector.data<std::string_view>()[row] = vector.copy_bytes(bytes_);
            else
                vector.set(row, *value);
        }
        return true;
    }
    bool header_read_ = false;
};

template <class Integer>
void append_network_order(Integer value, ByteBuffer& out) {
    char* const to = out.room(sizeof value);
    store_little(to, byte_swap(value));
    out.end_at(to + sizeof value);
}

/// The file header is in the message of the first row, or of the trailer, as PostgreSQL sends it.
class BinaryCopyEncoder final : public CopyEncoder {
  public:
    BinaryCopyEncoder(const CopyOptions& options, const std::vector<CopyColumn>& columns,
                      const FormatSettings& format)
        : CopyEncoder(options, columns, format) {
        for (const CopyColumn& column : columns)
            fields_.push_back({&type_info(column.type.oid), {}});
    }

    void read_from(const Chunk& chunk) override {
        for (std::size_t i = 0; i < fields_.size(); ++i)
            fields_[i].second = chunk.columns[i].view();
    }
    Status add(std::size_t row, bool is_first) override {
        if (is_first) out_ += kBinaryHeader;
        append_network_order(static_cast<std::int16_t>(fields_.size()), out_);
        for (const auto& [type, values] : fields_) {
            if (values.is_null(row)) {
                append_network_order<std::int32_t>(-1, out_);
                continue;
            }
            value_.clear();
            type->send(datum_at(values, *type, row), value_);
            if (!options_.encoding->is_utf8()) {
                const std::string value = std::move(value_);
                value_.clear();
                TRY(convert_wire_value(encode_text, *options_.encoding, *type, value, value_));
            }
            append_network_order(static_cast<std::int32_t>(value_.size()), out_);
            out_ += value_;
        }
        return {};
    }
    Status add_trailer(bool is_first) override {
        if (is_first) out_ += kBinaryHeader;
        append_network_order<std::int16_t>(-1, out_);
        return {};
    }

  private:
    std::vector<std::pair<const TypeInfo*, VectorView>> fields_;
};

}  // namespace

const FileFormat kBinaryFormat{.name = "binary",
                               .is_binary = true,
                               .make_reader = make_format_part<BinaryCopyReader>,
                               .make_encoder = make_format_part<BinaryCopyEncoder>};

}  // namespace aerolith
