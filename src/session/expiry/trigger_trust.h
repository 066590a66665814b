#pragma once

#include "catalog/authority.h"

namespace aerolith {

/// Fails with 42501 if `member`, which is `table` or one of its partitions or child tables, has a DELETE trigger that
/// may have been created by a role without the privileges of the table's owner. The row expiry job would run that
/// trigger as the owner.
Status require_trusted_triggers(const RelationDescriptor& table, const RelationDescriptor& member,
                                const AccessChecker& authority);

}  // namespace aerolith
