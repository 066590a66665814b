#pragma once

#include "functions/regex/syntax.h"

namespace aerolith {

/// Returns whether the pattern is deterministic (each character decides how the match continues) and all its
/// quantifiers are greedy. For such patterns Perl's and PostgreSQL's rules agree on the end of a match and on its
/// groups.
bool is_unambiguous(const RegexSyntax& syntax);

}  // namespace aerolith
