#pragma once

#include "api/graphql/language/type_system.h"
#include "common/result.h"

namespace aerolith::api::graphql {

/// Applies the rules of section 5 of the specification that parse_document() has not checked, and returns the first
/// violation. Fails with 54001 if the document is too deep or too large once its fragments are expanded.
Status validate_document(const TypeSystem& types, const Document& document);

}  // namespace aerolith::api::graphql
