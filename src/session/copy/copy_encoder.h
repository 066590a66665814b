#pragma once

#include <array>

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
    /// Appends it to rows(), in the client's encoding; the first with what a stream begins with.
    Status add(const Chunk& chunk, std::size_t row, bool is_first);
    std::string_view rows() const { return out_; }
    void clear() { out_.clear(); }

  private:
    void append_text(std::string_view value);
    void append_csv(std::string_view value, std::size_t column, bool single);
    std::string_view text_of(std::size_t column, Datum value);
    void append_row(const Chunk& chunk, std::size_t row);
    Status append_json_row(const Chunk& chunk, std::size_t row, bool is_first);
    Status append_binary_row(const Chunk& chunk, std::size_t row);
    Status convert_from(std::size_t start);

    const CopyOptions& options_;
    const std::vector<CopyColumn>& columns_;
    const FormatSettings& format_;
    std::vector<const TypeInfo*> types_;
    std::vector<std::uint8_t> are_plain_;  // by column: its texts have nothing to escape
    std::array<char, 256>
        text_escapes_{};  // by byte: what follows its backslash, 0 when it stands for itself
    std::string out_, value_;
};

}  // namespace aerolith
