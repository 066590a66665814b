#pragma once

#include <span>

#include "catalog/descriptors.h"

namespace aerolith {

/// Whether the key of a value of the type gives the value back as it was. 1.0 and 1.00 have one key.
bool is_readable_key(Oid type);
/// Whether that holds for all columns of the index.
bool has_readable_keys(const IndexDescriptor& index);
/// The same of the key of the table's rows, which each entry has. False if that is hidden.
bool has_readable_keys(const RelationDescriptor& table);

/// The columns whose values an entry has beside its key, by attnum.
std::vector<std::int16_t> stored_columns(const IndexDescriptor& index);

/// Whether the entries of an ordered index have all of these columns.
bool covers(const RelationDescriptor& table, const IndexDescriptor& index,
            std::span<const std::int16_t> columns);

}  // namespace aerolith
