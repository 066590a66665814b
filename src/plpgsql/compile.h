#pragma once

#include "plpgsql/program.h"

namespace aerolith {

/// Compiles the body of a SQL or PL/pgSQL function into a Program. `types` holds the actual input types of this call,
/// which matter for a polymorphic function. `checks` also validates all embedded SQL, as CREATE FUNCTION does. Error
/// positions are offsets in the body.
Result<std::shared_ptr<plpgsql::Program>> compile(const FunctionDescriptor& function,
                                                  std::vector<Oid> types, FunctionSql& sql,
                                                  bool checks);

/// Returns true for record and for composite types.
bool is_row(Oid type);

}  // namespace aerolith
