#pragma once

#include "api/rest/openapi/nodes.h"

namespace aerolith::api::rest {

/// Describes the routes of api/collections.
void add_collection_paths(DocumentSections& document);

}  // namespace aerolith::api::rest
