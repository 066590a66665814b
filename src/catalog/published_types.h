#pragma once

#include "catalog/catalog.h"
#include "types/user_defined/draft_types.h"

namespace aerolith {

/// Registers the catalog's types in the process-wide type registry (types/type_info.h). If `is_committed` is false, the
/// changes may still be rolled back, so only types that no committed catalog has are registered.
/// Returns the uncommitted versions of changed row types, or null if there are none. Like registered types, they are
/// never freed. Thread-safe.
const DraftTypes* publish_types(const Catalog& catalog, bool is_committed);
/// Registers the catalog's types in the process-wide type registry incrementally. The catalog must differ from an
/// already published one only in the relations and types in `changed` (in ascending OID order). `drafts` is the result
/// of the call that published the earlier catalog.
const DraftTypes* publish_types(const Catalog& catalog, bool is_committed,
                                std::span<const Oid> changed, const DraftTypes* drafts);

/// Returns the enum and composite types as `catalog` defines them, whatever has been registered since. The types are
/// never freed. Thread-safe.
DraftTypes type_versions_of(const Catalog& catalog);

}  // namespace aerolith
