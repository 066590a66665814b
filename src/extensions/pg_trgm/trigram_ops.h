#pragma once

#include "catalog/operator_classes/operator_class.h"

namespace aerolith {

/// The operator classes gin_trgm_ops and gist_trgm_ops. Both index a string by its trigrams.
extern const OperatorClass kTrigramOps, kGistTrigramOps;

}  // namespace aerolith
