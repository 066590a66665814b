#pragma once

#include <tuple>

#include "catalog/cast_descriptor.h"
#include "catalog/event_trigger_descriptor.h"
#include "catalog/foreign_descriptors.h"
#include "catalog/object_table.h"
#include "catalog/operator_descriptor.h"
#include "catalog/routine.h"
#include "catalog/text_search_descriptors.h"
#include "catalog/type_descriptor.h"

namespace aerolith {

/// The kinds of catalog objects that share the code for storage, DROP, RENAME, OWNER TO and COMMENT
/// (docs/internals/adding-a-catalogue-object.md). Each descriptor derives from ObjectHead and defines:
/// - kClass: the letter that identifies the kind in storage keys.
/// - kCatalog: the OID of the system catalog that lists it.
/// - needs(): the functions, types and operators that it depends on. May include built-in and invalid OIDs.
using ObjectTables =
    std::tuple<ObjectTable<Routine>, ObjectTable<TypeDescriptor>, ObjectTable<UserOperator>,
               ObjectTable<CastDescriptor>, ObjectTable<EventTriggerDescriptor>,
               ObjectTable<ForeignWrapperDescriptor>, ObjectTable<ForeignServerDescriptor>,
               ObjectTable<UserDictionary>, ObjectTable<ConfigurationDescriptor>>;

template <class Descriptor>
concept ObjectDescriptor = requires {
    Descriptor::kCatalog;
};

}  // namespace aerolith
