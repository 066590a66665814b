#pragma once

#include "session/copy/copy_reader.h"

namespace aerolith {

class CsvCopyReader final : public CopyReader {
  public:
    using CopyReader::CopyReader;

  private:
    struct Field {
        std::string_view text;  // in the buffer, or the next
        std::string unquoted;
        bool quoted = false;
    };

    std::size_t whole_rows(std::string_view text) const override;
    Result<bool> read_row(Chunk& out, std::size_t row) override;
    Result<bool> read_record();
    /// One that is all in the buffer, on one line, with quotes only around whole fields.
    bool read_plain_record();
    Status read_any_record();
    void start_field();
    Status check_header();

    std::vector<Field> fields_;
    std::size_t count_ = 0;
};

}  // namespace aerolith
