#pragma once

#include "catalog/catalog.h"
#include "types/user_defined/draft_types.h"

namespace aerolith {

/// Registers the catalog's types in the process-wide type registry (types/type_info.h). If `is_committed` is false, the
/// changes may still be rolled back, so only types that no committed catalog has are registered, and the running
/// statement finds them even after `catalog` is destroyed. A type stays registered while any descriptor exists from
/// which it was published. Thread-safe.
void publish_types(const Catalog& catalog, bool is_committed);
/// Registers the catalog's types incrementally. The catalog must differ from an already published one only in the
/// relations and types in `changed` (in ascending OID order). `drafts`, unless it is null, has the uncommitted versions of
/// the earlier catalog's changed types, and is updated.
void publish_types(const Catalog& catalog, bool is_committed, std::span<const Oid> changed,
                   DraftTypes* drafts);

/// Returns the enum and composite types as `catalog` defines them, whatever has been registered since. Thread-safe.
DraftTypes type_versions_of(const Catalog& catalog);

/// Removes the types from the registry whose descriptors no longer exist. Thread-safe.
void unpublish_unused_types();

}  // namespace aerolith
