#pragma once

#include "catalog/catalog.h"

namespace aerolith {

/// One of the four internal triggers with which PostgreSQL enforces a foreign key. They exist here only to be listed in
/// pg_trigger; the executor enforces foreign keys directly.
struct ForeignKeyTrigger {
    RelationPtr table;
    TriggerDescriptor trigger;
};

/// Returns the internal triggers of the foreign key `key` of `table`. Returns none if `key` is not a foreign key.
std::vector<ForeignKeyTrigger> foreign_key_triggers(const RelationPtr& table,
                                                    const ConstraintDescriptor& key,
                                                    const Catalog& catalog);
/// Returns the OID of the foreign key that an internal trigger belongs to, or kInvalidOid if `trigger` is not such a
/// trigger.
Oid foreign_key_of_trigger(Oid trigger);

}  // namespace aerolith
