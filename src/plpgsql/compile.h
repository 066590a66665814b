#pragma once

#include "catalog/languages.h"
#include "plpgsql/compiler.h"

// The built-in languages, and the parts of them that other languages share.
namespace aerolith {

/// Returns the languages internal, c, sql and plpgsql.
std::vector<Language> built_in_languages();

/// Implements Language::validate: rejects a second AS item, and the pseudo-types that variables cannot have.
Status validate_signature(FunctionDescriptor& function, std::string_view symbol,
                          const Catalog& catalog);

/// Sets Program::body from the body of `function`. The parameters are already declared.
using BodyReader = Status (*)(const FunctionDescriptor& function, plpgsql::Compiler& compiler);
/// Does the work of Language::compile that all languages share, and calls `read_body` for the rest.
Result<std::shared_ptr<plpgsql::Program>> compile_with(BodyReader read_body,
                                                       const FunctionDescriptor& function,
                                                       std::vector<Oid> types, FunctionSql& sql,
                                                       bool checks);

/// Returns true for record and for composite types.
bool is_row(Oid type);

}  // namespace aerolith
