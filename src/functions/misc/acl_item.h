#pragma once

#include "functions/eval_context.h"

namespace aerolith {

/// An aclitem with its roles resolved. PUBLIC and unknown roles are 0.
struct ParsedAclItem {
    std::int32_t grantee = 0, grantor = 0;
    std::uint32_t granted = 0, grantable = 0;  // bit i stands for kAclPrivileges[i]
};

/// The letters and names of the privileges, in the order of PostgreSQL's bits.
inline constexpr std::pair<char, std::string_view> kAclPrivileges[] = {
    {'a', "INSERT"},   {'r', "SELECT"},       {'w', "UPDATE"},    {'d', "DELETE"},
    {'D', "TRUNCATE"}, {'x', "REFERENCES"},   {'t', "TRIGGER"},   {'X', "EXECUTE"},
    {'U', "USAGE"},    {'C', "CREATE"},       {'T', "TEMPORARY"}, {'c', "CONNECT"},
    {'s', "SET"},      {'A', "ALTER SYSTEM"}, {'m', "MAINTAIN"},
};

/// Parses an aclitem of the form grantee=letters/grantor. An asterisk after a letter marks the grant option.
Result<ParsedAclItem> parse_acl_item_text(std::string_view item, EvalContext& context);

}  // namespace aerolith
