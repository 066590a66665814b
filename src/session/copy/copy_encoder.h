#pragma once

#include <array>

#include "common/byte_buffer.h"
#include "session/copy/copy_options.h"
#include "session/copy/copy_reader.h"

namespace aerolith {

/// Makes rows into what COPY TO sends of them. Each thread needs one of its own.
class CopyEncoder {
  public:
    /// All three outlive it.
    CopyEncoder(const CopyOptions& options, const std::vector<CopyColumn>& columns,
                const FormatSettings& format);

    /// The line with the names, in text and CSV.
    Result<std::string_view> header();
    std::string_view binary_end(bool is_first);
    /// The chunk that add() takes rows of, for as long as it lives.
    void read_from(const Chunk& chunk);
    /// Appends it to rows(), in the client's encoding; the first with what a stream begins with.
    Status add(std::size_t row, bool is_first);
    std::string_view rows() const { return out_.view(); }
    void clear() { out_.truncate(0); }

  private:
    struct Field {
        enum class Form : std::uint8_t { kInt4, kInt8, kText, kPrinted };

        const TypeInfo* type;
        Form form;
        bool is_plain;  // its texts have nothing to escape
        bool is_quoted;
        VectorView values = {};

        Datum at(std::size_t row) const;
    };

    void append_text(std::string_view value);
    void append_csv(std::string_view value, bool is_quoted);
    void append_field(const Field& field, std::size_t row);
    void append_row(std::size_t row);
    Status append_json_row(std::size_t row, bool is_first);
    Status append_binary_row(std::size_t row);
    Status convert_from(std::size_t start);

    const CopyOptions& options_;
    const std::vector<CopyColumn>& columns_;
    const FormatSettings& format_;
    const Chunk* chunk_ = nullptr;
    std::vector<Field> fields_;
    std::array<char, 256>
        text_escapes_{};  // by byte: what follows its backslash, 0 when it stands for itself
    ByteBuffer out_;
    std::string value_;
};

}  // namespace aerolith
