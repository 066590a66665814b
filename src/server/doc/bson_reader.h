#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include "common/result.h"

struct gzFile_s;

namespace aerolith::doc {

/// Reads a file that mongodump has written for one collection, with or without --gzip. docs/api/doc-command.md lists
/// how BSON's types become JSON.
class BsonReader {
  public:
    /// Fails with 58030 if the file cannot be opened.
    static Result<BsonReader> open(const std::string& path);

    /// Puts the next document into `line`, as JSON. Returns false at the end. Fails with 22P03 for corrupt input.
    Result<bool> next(std::string& line);
    /// Returns the number of bytes of the file that have been read.
    std::uint64_t offset() const;

  private:
    struct Close {
        void operator()(gzFile_s* file) const;
    };
    explicit BsonReader(gzFile_s* file) : file_(file) {}
    Error invalid(std::string_view cause) const;

    std::unique_ptr<gzFile_s, Close> file_;
    std::string bytes_;
    std::uint64_t documents_ = 0;
};

}  // namespace aerolith::doc
