#pragma once

#include <string>

#include "catalog/catalog.h"

namespace aerolith {

class Backend;

/// Returns the CREATE TRIGGER statement for `trigger`. `pretty` omits schemas that are in the search path.
Result<std::string> trigger_definition(Backend& session, const RelationDescriptor& table,
                                       const TriggerDescriptor& trigger, bool pretty);

}  // namespace aerolith
