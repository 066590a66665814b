#pragma once

#include "common/result.h"

namespace aerolith {

class BindContext;

/// Fails with 42501 if the writes of the bound statement, or the foreign key actions that they can cause, would compare
/// a value of the role's choice with a masked one, or move a row away from its mask.
Status check_masked_probes(const BindContext& context);

}  // namespace aerolith
