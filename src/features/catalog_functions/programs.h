#pragma once

#include <string>

#include "catalog/catalog.h"

namespace aerolith {

class CatalogView;

/// Returns the CREATE TRIGGER statement for `trigger`. `pretty` omits schemas that are in the search path.
Result<std::string> trigger_definition(CatalogView& session, const RelationDescriptor& table,
                                       const TriggerDescriptor& trigger, bool pretty);

}  // namespace aerolith
