#pragma once

#include "catalog/catalog.h"
#include "types/own/draft_types.h"

namespace aerolith {

/// Makes the catalog's types known to the process (types/type_info.h). Of a catalog with changes that
/// may still be undone only what nobody else can have: types that were not known before.
/// The row types that it has changed are returned (null: none), and stay as published ones do.
const DraftTypes* publish_types(const Catalog& catalog, bool is_committed);
/// The same for a catalog that differs by these relations and types, in ascending order, from one
/// that was published with `drafts`.
const DraftTypes* publish_types(const Catalog& catalog, bool is_committed,
                                std::span<const Oid> changed, const DraftTypes* drafts);

}  // namespace aerolith
