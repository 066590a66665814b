#pragma once

#include "common/arena.h"
#include "copy/parquet/format.h"
#include "copy/parquet/thrift.h"
#include "types/datum.h"
#include "types/format_settings.h"
#include "types/type.h"

namespace aerolith::parquet {

/// A node of a file's schema: a group of fields, or a leaf, which is stored as a column. See LogicalTypes.md of
/// apache/parquet-format.
struct Field {
    std::string name;
    /// For a top-level field, `name`, or a replacement if a column cannot have that name.
    std::string column_name;
    bool is_repeated = false;
    /// The definition level of a value in which this field is present, and the repetition level at which it repeats.
    std::uint8_t definition = 0, repetition = 0;
    /// The columns of this field and its descendants are [first_column, end_column).
    std::size_t first_column = 0, end_column = 0;
    std::vector<Field> children;
    logical::Kind annotation = logical::kNone;  ///< kNone also for an annotation that is unknown

    // For a leaf.
    Storage storage = Storage::kBoolean;
    std::size_t width = 0;   ///< in bytes; 0 for kBoolean and kByteArray
    Type type;               ///< the SQL type of its values
    int scale = 0;           ///< of a decimal
    std::int64_t nanos = 0;  ///< the unit of a time or timestamp
    bool is_unsigned = false;

    bool is_leaf() const { return children.empty(); }
    /// If the field is a list, returns its repeated field and its element, which may be the same. Otherwise returns nulls.
    std::pair<const Field*, const Field*> list_parts() const;
    bool is_map() const;
};

/// Returns the root of the schema in a file's metadata.
Result<Field> read_schema(const Thrift& metadata);

/// Returns the SQL type for a column of a table: an array for a list of scalars, and jsonb for other groups and JSON.
Type inferred_type(const Field& field);

/// Returns the settings with which values print without loss or ambiguity, in the time zone of `session`.
FormatSettings exact_format(const FormatSettings& session);

/// Converts the values of `leaf` from their stored form to `leaf.type`, in place. A stored INT32 or INT64 is given as an
/// int64_t, and INT96 as bytes. Results point to the same bytes, or into `arena`. Fails if a value is invalid for the type.
Status convert_stored(const Field& leaf, std::span<Datum> values, Arena& arena);

}  // namespace aerolith::parquet
