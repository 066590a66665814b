#pragma once

#include "functions/function.h"

namespace aerolith {

class Backend;

/// Calls the function `name` of functions/misc/replication_slot_list.cpp and returns its rows.
Result<std::unique_ptr<SetSource>> open_slot_function(std::string_view name,
                                                      std::span<const Value> arguments,
                                                      Backend& session);

/// Implements pg_logical_slot_get_changes() and its peeking and binary variants. Decodes all rows before it returns,
/// and spills those beyond work_mem to disk.
Result<std::unique_ptr<SetSource>> decode_slot_changes(std::span<const Value> arguments,
                                                       bool consumes, bool binary,
                                                       Backend& session);

/// The OID of the type pg_lsn.
inline constexpr Oid kSlotLsnType = 3220;

}  // namespace aerolith
