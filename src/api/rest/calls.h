#pragma once

#include "api/core/sql.h"
#include "api/rest/payload.h"
#include "api/schema/model.h"

namespace aerolith::api::rest {

/// A function and the expression that calls it.
struct Call {
    const schema::Function* function;
    Sql sql;
};

/// Chooses the overload of `name` whose parameter names match `arguments`. Fails with PGRST202 or PGRST203, and with
/// PGRST102 unless there is exactly one row of arguments.
Result<Call> call_with_arguments(const schema::Schema& profile, std::string_view name,
                                 const Payload& arguments);
/// Does the same for the body of a POST; see parse_payload(). If no overload matches, passes the whole body to the one
/// that has a single unnamed parameter for the media type `type`.
Result<Call> call_with_body(const schema::Schema& profile, std::string_view name,
                            std::string_view type, std::string_view body,
                            std::span<const std::string> columns);
/// Returns the media type of the body that a function with a single unnamed parameter receives, or an empty string.
std::string_view whole_body_type(const schema::Function& function);
/// Returns the PGRST202 error. `arguments` follows the name in the message.
Error function_not_found(const schema::Schema& profile, std::string_view name,
                         std::string_view arguments);

}  // namespace aerolith::api::rest
