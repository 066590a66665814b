#pragma once

#include <string>

#include "catalog/catalog.h"

namespace aerolith {

class Backend;

/// "CREATE TRIGGER ..."; `pretty` leaves out schemas that the search path finds.
Result<std::string> trigger_definition(Backend& session, const RelationDescriptor& table,
                                       const TriggerDescriptor& trigger, bool pretty);

}  // namespace aerolith
