#pragma once

#include "types/user_defined/class_calls.h"

namespace aerolith {

class SessionContext;
class SessionTransaction;

/// Returns the object through which `session` calls the functions of user-defined operator classes.
///
/// A query does not name such a function, so neither the current role nor the function's owner may gain the other's
/// privileges. The call is a security-restricted operation with a fixed search path. It runs as the current role if the
/// owner has that role's privileges, and otherwise as the owner.
std::shared_ptr<ClassCalls> make_class_calls(SessionContext& session,
                                             SessionTransaction& transaction);

}  // namespace aerolith
