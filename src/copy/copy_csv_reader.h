#pragma once

#include "copy/copy_reader.h"

namespace aerolith {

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

}  // namespace aerolith
