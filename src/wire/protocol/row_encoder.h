#pragma once

#include <span>
#include <string>
#include <vector>

#include "portal/client.h"
#include "types/text/encoding.h"
#include "types/type_info.h"
#include "types/vector.h"

namespace aerolith {

/// Encodes the rows of one chunk as DataRow messages, directly from its column vectors.
class RowEncoder {
  public:
    /// `formats` is empty (all text), has one entry for all columns, or has one entry per column.
    RowEncoder(const Chunk& rows, std::span<const ValueFormat> formats,
               const FormatSettings& settings, const Encoding& encoding);
    /// Appends one row as a DataRow message. Fails, appending nothing, if a value cannot be converted to the client's
    /// encoding.
    Status append_row(std::size_t row, std::string& out) const;

    struct Column {
        VectorView view;
        const TypeInfo* type;
        const FormatSettings* settings;
        /// Appends the length and the bytes of a non-NULL value.
        void (*append)(const Column& column, std::size_t at, std::string& out);
        ValueFormat format;
    };

  private:
    Status append_fields(std::size_t row, std::string& out) const;
    Status append_field(const Column& column, std::size_t row, std::string& out) const;
    friend Status append_function_result(const Value&, ValueFormat, const FormatSettings&,
                                         const Encoding&, std::string&);

    const Encoding& encoding_;
    std::vector<Column> columns_;
};

/// Appends `result` as a FunctionCallResponse message. On failure nothing is appended.
Status append_function_result(const Value& result, ValueFormat format,
                              const FormatSettings& settings, const Encoding& encoding,
                              std::string& out);

/// Returns the format of one column. As in the protocol, `formats` is empty (all text), has one entry for all columns,
/// or has one entry per column.
inline ValueFormat format_of_column(std::span<const ValueFormat> formats, std::size_t column) {
    if (formats.empty()) return ValueFormat::kText;
    return formats.size() == 1 ? formats[0] : formats[column];
}

}  // namespace aerolith
