#pragma once

#include "planner/bind/binder.h"

// Type names in definitions, which can come from dumps of older PostgreSQL versions.
namespace aerolith {

/// Resolves the type of a column or domain, and applies replace_removed_type() if there is no such type.
Result<Type> bind_stored_type(const ast::TypeName& type, Binder& binder, EvalContext& eval);

/// Like bind_stored_type(), for the signature of a routine, operator or cast. Also takes `opaque` for `internal`.
Result<Type> bind_signature_type(const ast::TypeName& type, Binder& binder, EvalContext& eval);

}  // namespace aerolith
