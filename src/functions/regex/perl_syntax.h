#pragma once

#include <string>

#include "functions/regex/syntax.h"

namespace aerolith {

/// Translates a pattern to PCRE2 syntax, for use with PCRE2_DOTALL. The result accepts the same strings, but Perl's
/// rules may prefer a different match. If `ascii` is set, the result is valid for ASCII texts only, which keeps classes
/// such as \w small.
/// REQUIRES: the pattern has no back references.
std::string write_for_perl(const RegexSyntax& syntax, bool ascii);

}  // namespace aerolith
