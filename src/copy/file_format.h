#pragma once

#include "copy/copy_encoder.h"
#include "copy/copy_reader.h"

namespace aerolith {

/// A value of the option FORMAT of COPY and of file_fdw. See docs/internals/adding-a-file-format.md.
struct FileFormat {
    std::string_view name;
    /// The stream is not text, so it is not converted from or to the client encoding as a whole.
    bool is_binary = false;
    /// Rows are stored by column, with metadata at the end. So one encoder receives all rows, and the reader needs
    /// CopyReader::set_temp_space().
    bool is_columnar = false;
    /// A row is a line of delimited text fields, with the options DELIMITER, NULL, DEFAULT, HEADER and ON_ERROR.
    bool is_delimited = false;
    bool is_quoted = false;  ///< accepts QUOTE, ESCAPE, FORCE_QUOTE, FORCE_NOT_NULL and FORCE_NULL
    bool has_array = false;  ///< accepts FORCE_ARRAY
    /// The defaults of DELIMITER and NULL, and the characters that cannot be the delimiter.
    char delimiter = '\t';
    std::string_view null_text = "\\N", reserved = {};

    std::unique_ptr<CopyReader> (*make_reader)(CopyInput input, CopyOptions options,
                                               std::string table, std::vector<CopyColumn> columns,
                                               const FormatSettings& format) = nullptr;
    std::unique_ptr<CopyEncoder> (*make_encoder)(const CopyOptions& options,
                                                 const std::vector<CopyColumn>& columns,
                                                 const FormatSettings& format) = nullptr;
};

/// Implements FileFormat::make_reader or FileFormat::make_encoder with the constructor of `Class`.
template <class Class, class Base, class... Arguments>
std::unique_ptr<Base> make_format_part(Arguments... arguments) {
    return std::make_unique<Class>(std::forward<Arguments>(arguments)...);
}

/// Returns the formats of this server. Only install_feature() changes the list.
std::vector<const FileFormat*>& file_formats();

/// The built-in formats, each defined in a file of formats/.
extern const FileFormat kTextFormat, kCsvFormat, kBinaryFormat, kJsonFormat, kParquetFormat;

}  // namespace aerolith
