#pragma once

#include <optional>
#include <set>
#include <string>

#include "common/result.h"
#include "copy/compression.h"
#include "parser/ast/copy.h"
#include "types/text/encoding.h"

namespace aerolith {

struct FileFormat;

/// The options of a COPY statement (PostgreSQL manual, COPY).
struct CopyOptions {
    const FileFormat* format = nullptr;
    char delimiter = 0;
    std::string null_text;
    std::optional<std::string> default_text;  // a field that stands for the column's default
    bool header = false;
    bool header_match = false;
    bool force_array = false;  // JSON only: wrap all rows in one array
    char quote = '"';
    char escape = '"';
    bool force_quote_all = false, force_not_null_all = false, force_null_all = false;
    std::set<std::string, std::less<>> force_quote, force_not_null, force_null;
    bool freeze = false;
    bool ignores_errors = false;    // ON_ERROR ignore
    std::int64_t reject_limit = 0;  // the maximum number of skipped rows; 0 means no limit
    enum class Verbosity : std::uint8_t {
        kSilent,
        kDefault,
        kVerbose
    } verbosity = Verbosity::kDefault;
    const Encoding* encoding = nullptr;
    /// As given, or as the file's name implies. A columnar format compresses its pages, and any other the whole stream.
    std::optional<FileCompression> compression = {};

    /// Returns the compression of the whole stream.
    FileCompression stream_compression() const;
};

/// Reads and validates the options as PostgreSQL does. `encoding` is the client encoding, used unless the statement
/// specifies ENCODING.
Result<CopyOptions> read_copy_options(const ast::CopyStatement& statement,
                                      const Encoding& encoding);

}  // namespace aerolith
