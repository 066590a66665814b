#pragma once

#include <span>

#include "catalog/descriptors.h"

namespace aerolith {

/// Returns whether values of `type` can be decoded exactly from their key encoding. False for numeric, for example,
/// where 1.0 and 1.00 have the same key.
bool is_decodable_key(Oid type);
/// Returns whether all key columns of the index can be decoded from its keys.
bool has_decodable_keys(const IndexDescriptor& index);
/// Returns whether the table's row key, which every index entry contains, can be decoded. False for a hidden row ID.
bool has_decodable_keys(const RelationDescriptor& table);

/// Returns the sorted attnums of the columns whose values an index entry stores in addition to its key.
std::vector<std::int16_t> stored_columns(const IndexDescriptor& index);

/// Returns whether the entries of an ordered index contain all of `columns`, which allows an index-only scan.
bool covers(const RelationDescriptor& table, const IndexDescriptor& index,
            std::span<const std::int16_t> columns);

}  // namespace aerolith
