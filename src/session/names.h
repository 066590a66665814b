#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "types/oid/object_names.h"

namespace aerolith {

class CatalogView;
struct Signature;
struct TypeFunction;

/// Returns the name resolver for regclass, regtype and the other reg* types. It uses the catalog and search path of
/// `session`, which must outlive it.
std::unique_ptr<ObjectNames> make_object_names(CatalogView& session);

/// Returns the argument types of a support function.
std::vector<Oid> argument_types_of(const TypeFunction& function);
/// Returns the signature of a built-in function, or nullptr if there is none with this OID.
const Signature* function_signature_of(Oid oid);
/// Returns the name of a built-in function, such as "abs", or an empty string if there is none.
std::string function_name(Oid oid);
/// Returns the name and argument types of a built-in function, such as "abs(integer)", or an empty string if there is
/// none.
std::string function_signature(Oid oid);

}  // namespace aerolith
