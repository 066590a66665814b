#pragma once

#include <array>

#include "copy/file_format.h"

namespace aerolith {

/// Encodes rows in the text and CSV formats.
class DelimitedEncoder final : public CopyEncoder {
  public:
    DelimitedEncoder(const CopyOptions& options, const std::vector<CopyColumn>& columns,
                     const FormatSettings& format);

    Status add_header() override;
    void read_from(const Chunk& chunk) override;
    Status add(std::size_t row, bool is_first) override;

  private:
    struct Field {
        enum class Form : std::uint8_t { kInt4, kInt8, kText, kPrinted };

        const TypeInfo* type;
        Form form;
        bool is_plain;  // its text never needs escaping
        bool is_quoted;
        VectorView values = {};
    };

    void append_text(std::string_view value);
    void append_csv(std::string_view value, bool is_quoted);
    void append_field(const Field& field, std::size_t row);
    void append_row(std::size_t row);

    const bool is_csv_;
    std::vector<Field> fields_;
    std::array<char, 256> text_escapes_{};  // the escape letter of each byte, or 0 if it needs none
};

}  // namespace aerolith
