#pragma once

#include "catalog/authority.h"

namespace aerolith {

/// Fails with 42501 if `member`, which is `table` or one of its descendants, has a DELETE trigger that a role
/// without the privileges of the table's owner may have created. The expiry job would run it as that owner.
Status require_trusted_triggers(const RelationDescriptor& table, const RelationDescriptor& member,
                                const AccessChecker& authority);

}  // namespace aerolith
