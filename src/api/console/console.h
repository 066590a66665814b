#pragma once

#include "api/routes.h"

namespace aerolith::api {

/// Returns the route of /console: the static files of the SQL editor and the collection browser. They need no login,
/// because the page is an ordinary client of the API.
Route make_console_route();

}  // namespace aerolith::api
