#pragma once

#include "executor/rows/table_writer.h"

namespace aerolith {

/// Returns the system columns `numbers` of stored rows. `deleter` is the value of xmax.
std::vector<Vector> system_values(const TableFormat& format, std::span<const std::int16_t> numbers,
                                  std::span<const WrittenRow> stored, std::int32_t deleter = 0);

/// Returns the system columns `numbers` of rows that `table` has not stored yet. As in PostgreSQL, their ctid is
/// (4294967295,0). Transaction and command IDs are 0.
std::vector<Vector> unstored_system_values(Oid table, std::span<const std::int16_t> numbers);

/// Returns `rows` followed by all kSystemColumns of `stored`, which has their stored form.
Chunk with_system_values(Chunk rows, const TableFormat& format, std::span<const WrittenRow> stored);

}  // namespace aerolith
