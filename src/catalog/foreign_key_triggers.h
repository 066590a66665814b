#pragma once

#include "catalog/catalog.h"

namespace aerolith {

/// One of the four triggers that PostgreSQL keeps a foreign key with, and that its catalog lists. Here
/// the executor does what they do.
struct ForeignKeyTrigger {
    RelationPtr table;
    TriggerDescriptor trigger;
};

std::vector<ForeignKeyTrigger> foreign_key_triggers(const RelationPtr& table,
                                                    const ConstraintDescriptor& key,
                                                    const Catalog& catalog);
/// The constraint that a trigger with this OID would be of; invalid: it is no such trigger.
Oid foreign_key_of_trigger(Oid trigger);

}  // namespace aerolith
