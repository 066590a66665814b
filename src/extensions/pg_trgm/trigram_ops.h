#pragma once

#include "catalog/operator_classes/operator_class.h"

namespace aerolith {

/// Returns an operator class that indexes a string by its trigrams.
OperatorClass trigram_class(std::string_view name, std::string_view method);

}  // namespace aerolith
