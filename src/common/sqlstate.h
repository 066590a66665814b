#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

namespace aerolith {

/// A five-character SQLSTATE (PostgreSQL manual, appendix A). One line each in tables/sqlstate.def.
enum class SqlState : std::uint32_t {
#define SQLSTATE(name, code, condition) name,
#include "common/tables/sqlstate.def"
#undef SQLSTATE
};

/// Returns the five-character code, such as "23505".
std::string_view sqlstate_code(SqlState state);
/// Returns the state for a five-character code, or nullopt if the code is unknown.
std::optional<SqlState> sqlstate_of_code(std::string_view code);
/// Returns the state for a condition name such as "unique_violation", or nullopt if the name is unknown.
std::optional<SqlState> sqlstate_of_condition(std::string_view condition);

}  // namespace aerolith
