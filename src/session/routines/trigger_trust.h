#pragma once

#include "catalog/catalog.h"

namespace aerolith {

/// Fails with 42501 if running `trigger` of `table` as `role` could give that role's privileges to another role:
/// the trigger would run code as `role`, and a role without those privileges can create triggers on the table.
Status require_trusted_trigger(const TriggerDescriptor& trigger, const RelationDescriptor& table,
                               Oid role, const Catalog& catalog, Oid database);

}  // namespace aerolith
