#pragma once

#include "catalog/operator_classes/operator_class.h"

namespace aerolith {

/// Returns the prefix of the index terms that record how much `lexeme` can contribute to a row's rank. One byte of
/// fts::Impact follows the prefix. kTsVectorOps adds such a term for each lexeme whose impact is above the minimum.
std::string impact_prefix(std::string_view lexeme);

}  // namespace aerolith
