#pragma once

#include "executor/context.h"

namespace aerolith {

/// A reserved id in StatementState::ctes. It is present while a data-modifying WITH query is in scope.
inline constexpr std::uint32_t kModifyingCte = UINT32_MAX - 1;

/// Returns true if a WITH query of the statement can write rows. Otherwise only a trigger or a function can have
/// changed a row that the statement has yet to modify.
inline bool has_modifying_cte(const StatementState& statement) {
    return statement.ctes.contains(kModifyingCte);
}

}  // namespace aerolith
