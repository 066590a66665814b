#pragma once

#include "functions/function.h"

namespace aerolith {

/// Parses a signature such as "name(integer, variadic text[]) -> setof text". Types are given by SQL name ("double
/// precision", "integer[]") or by pg_type name ("timestamptz"). Signatures are compile-time constants, so an invalid
/// one aborts the process. The result points into `text`.
Signature parse_signature(std::string_view text);

}  // namespace aerolith
