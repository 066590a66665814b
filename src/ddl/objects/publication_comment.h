#pragma once

#include <string_view>

// pg_dump reads FOR ALL SEQUENCES only from PostgreSQL 19 and later, but it copies the comments of publications. The
// comment of such a publication therefore always begins with a mark, and restoring the comment restores the clause.
namespace aerolith {

inline constexpr std::string_view kAllSequencesMark = "/*aerolith:all_sequences*/";

}  // namespace aerolith
