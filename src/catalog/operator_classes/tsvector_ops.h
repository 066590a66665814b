#pragma once

#include "catalog/operator_classes/operator_class.h"

namespace aerolith {

/// Returns the prefix of the impact terms of a lexeme; one byte of fts::Impact follows it.
/// kTsVectorOps adds such a term for each lexeme whose impact is above the minimum.
std::string impact_prefix(std::string_view lexeme);

}  // namespace aerolith
