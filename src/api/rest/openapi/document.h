#pragma once

#include "api/schema/model.h"

namespace aerolith::api::rest {

/// Returns the OpenAPI 3.0 document for the collection routes, and for the tables and functions of `profile` that the
/// model's role may use. `is_default` is true if requests for that schema need no profile header.
std::string openapi_document(const schema::Schema& profile, bool is_default);

}  // namespace aerolith::api::rest
