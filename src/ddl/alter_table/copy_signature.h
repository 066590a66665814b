#pragma once

#include "catalog/catalog.h"

namespace aerolith {

/// Returns a string that identifies the types, collations and functions with which the rows and index entries of `table`
/// are encoded and validated. An online ALTER TABLE resolves its names again when it resumes and when it ends, and can
/// use the copied rows only if this string is unchanged. Names and storage ids do not affect it.
std::string copy_signature(const RelationDescriptor& table, const Catalog& catalog);

}  // namespace aerolith
