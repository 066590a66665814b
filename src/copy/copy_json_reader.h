#pragma once

#include "copy/copy_reader.h"

namespace aerolith {

/// Parses the JSON format of COPY FROM: one object per line. Each key of the object sets the column of the same name,
/// and missing columns are NULL.
class JsonCopyReader final : public CopyReader {
  public:
    using CopyReader::CopyReader;

  private:
    Result<bool> read_row(Chunk& out, std::size_t row) override;
    Result<bool> read_line(std::string& line);
};

}  // namespace aerolith
