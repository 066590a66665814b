#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "types/oid/object_names.h"

namespace aerolith {

class Backend;
struct Signature;

/// Names in the session's catalog, for regclass and its kin.
std::unique_ptr<ObjectNames> make_object_names(Backend& session);

/// Null: no such function.
const Signature* function_signature_of(Oid oid);
/// "abs" and "abs(integer)"; empty: no such function.
std::string function_name(Oid oid);
std::string function_signature(Oid oid);

}  // namespace aerolith
