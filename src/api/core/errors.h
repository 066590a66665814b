#pragma once

#include <string>

#include "common/error.h"

namespace aerolith::api {

/// Returns the HTTP status for an error: 4xx if the request is at fault, and 5xx otherwise. As in PostgREST, the custom
/// SQLSTATE PTxyz selects the status xyz.
int http_status(const Error& error);

/// Returns the response body for an error: an object with the members code (the SQLSTATE), message, details and hint,
/// and with position (a 1-based byte offset into the rejected input) if the error has one.
std::string error_json(const Error& error);

}  // namespace aerolith::api
