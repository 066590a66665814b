#pragma once

#include "functions/function.h"

namespace aerolith {

class SessionContext;
class SessionFeatures;
class SessionTransaction;

/// Implements pg_logical_slot_get_changes() and its peeking and binary variants. Decodes all rows before it returns,
/// and spills those beyond work_mem to disk.
Result<std::unique_ptr<SetSource>> decode_slot_changes(std::span<const Value> arguments,
                                                       bool consumes, bool binary,
                                                       SessionContext& session,
                                                       SessionTransaction& transaction,
                                                       SessionFeatures& features);

/// The OID of the type pg_lsn.
inline constexpr Oid kSlotLsnType = 3220;

}  // namespace aerolith
