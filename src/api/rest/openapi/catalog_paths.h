#pragma once

#include "api/rest/openapi/nodes.h"
#include "api/schema/model.h"

namespace aerolith::api::rest {

/// Describes the tables and functions of `profile` that the role may use. Unless the schema `is_default`, every
/// operation requires a profile header.
void add_catalog_paths(const schema::Schema& profile, bool is_default, DocumentSections& document);
/// Returns the parameters that those paths refer to.
Node shared_parameters();

}  // namespace aerolith::api::rest
