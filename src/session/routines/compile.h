#pragma once

#include "session/routines/plpgsql/program.h"

namespace aerolith {

/// The body of a function of any language as steps. `types`: what its input parameters are in this
/// call, where the function takes several. `checks`: as CREATE FUNCTION does, with the syntax of all
/// that is in it. Positions of errors are offsets in the body.
Result<std::shared_ptr<plpgsql::Program>> compile(const FunctionDescriptor& function,
                                                  std::vector<Oid> types, FunctionSql& sql,
                                                  bool checks);

/// A record or a composite type.
bool is_row(Oid type);

}  // namespace aerolith
