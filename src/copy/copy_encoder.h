#pragma once

#include <array>

#include "common/byte_buffer.h"
#include "copy/copy_options.h"
#include "copy/copy_reader.h"

namespace aerolith {

/// Encodes rows in the output format of COPY TO. Not thread-safe: each thread needs its own encoder.
class CopyEncoder {
  public:
    /// All three arguments must outlive the encoder.
    CopyEncoder(const CopyOptions& options, const std::vector<CopyColumn>& columns,
                const FormatSettings& format);

    /// Returns the header line with the column names, for the text and CSV formats.
    Result<std::string_view> header();
    /// Returns the trailer of the binary format, preceded by the file header if `is_first` (no row was sent).
    std::string_view binary_end(bool is_first);
    /// Selects the chunk from which add() reads. The chunk must stay alive while add() is called.
    void read_from(const Chunk& chunk);
    /// Appends row `row` to rows(), in the output encoding. `is_first` marks the first row of the stream, which the
    /// binary file header precedes.
    Status add(std::size_t row, bool is_first);
    std::string_view rows() const { return out_.view(); }
    void clear() { out_.truncate(0); }

  private:
    struct Field {
        enum class Form : std::uint8_t { kInt4, kInt8, kText, kPrinted };

        const TypeInfo* type;
        Form form;
        bool is_plain;  // its text never needs escaping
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
        text_escapes_{};  // the escape letter of each byte, or 0 if it needs none
    ByteBuffer out_;
    std::string value_;
};

}  // namespace aerolith
